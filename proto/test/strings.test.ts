import { describe, expect, it } from 'vitest';
import { kvV1 } from '../src/index.js';
import { decodeMessage } from '../src/internal.js';

// protobufjs has a different encoder for each of these lengths.
describe.for([0, 40, 128])('a string with %i more characters', (length) => {
  const padding = 'x'.repeat(length);
  const [sent, received] = [`\ude00${padding}😀\ud83d`, `\ufffd${padding}😀\ufffd`];

  it.for<[string, (text: string) => kvV1.Response.$Properties]>([
    ['an error', (text) => ({ error: { message: text, causeCodeString: text } })],
    ['a status', (text) => ({ status: { autoCheckError: text, stateMachineVersion: { error: text } } })],
    ['a list and a map', (text) => ({ status: { membership: { voters: [text], addresses: { [text]: text } } } })],
  ])('has its lone surrogates replaced in %s', ([, response]) => {
    const bytes = kvV1.Response.encode(response(sent)).finish();
    expect(decodeMessage(kvV1.Response, bytes, 'response')).toMatchObject(response(received));
  });
});
