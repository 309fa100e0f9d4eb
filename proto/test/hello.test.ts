import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { DecodeError, raftV1 } from '../src/index.js';
import {
  decodeHello,
  decodeHelloReply,
  encodeHello,
  encodeHelloReply,
  PROTOCOL_VERSION,
  RELEASE,
} from '../src/internal.js';
import { corrupted, text, unexpectedError } from './arbitraries.js';

const identities = fc.array(fc.record({ groupId: text, clusterUuid: text, storeId: text, hasLog: fc.boolean() }), {
  minLength: 1,
});

const hello = fc.record(
  {
    kind: fc.constantFrom('peer' as const, 'client' as const),
    clusterId: text,
    nodeId: text,
    targetId: text,
    address: text,
    identities,
    probe: fc.constant(true),
    foundAt: text.filter((address) => address !== ''),
    token: text.filter((token) => token !== ''),
  },
  { requiredKeys: ['kind', 'clusterId', 'nodeId', 'targetId', 'address'] },
);

const reply = fc.record(
  {
    accepted: fc.boolean(),
    clusterId: text,
    nodeId: text,
    reason: text,
    identities,
    maxEnvelopeBytes: fc.integer({ min: 1, max: 0xffff_ffff }),
  },
  { requiredKeys: ['accepted', 'clusterId', 'nodeId', 'reason'] },
);

describe('a hello', () => {
  test('round-trips with the current protocol version', async () => {
    await fc.assert(
      fc.property(hello, (sent) => {
        expect(decodeHello(encodeHello(sent))).toEqual({ ...sent, version: PROTOCOL_VERSION, release: RELEASE });
      }),
    );
  });

  test('of another version can be decoded, so that the reply can name the supported version', () => {
    const bytes = raftV1.Hello.encode({ version: 7, kind: raftV1.Hello.Kind.KIND_PEER, nodeId: '3' }).finish();
    expect(decodeHello(bytes)).toEqual({
      version: 7,
      release: 0,
      kind: 'peer',
      clusterId: '',
      nodeId: '3',
      targetId: '',
      address: '',
    });
  });

  test.each([0, 3, 99])('of kind %i is rejected', (kind) => {
    expect(() => decodeHello(Uint8Array.of(0x08, 1, 0x10, kind))).toThrow(DecodeError);
  });

  test('that is corrupt throws only DecodeError', async () => {
    await fc.assert(
      fc.property(corrupted(hello.map(encodeHello)), (bytes) => {
        expect(unexpectedError(() => decodeHello(bytes))).toBeUndefined();
        expect(unexpectedError(() => decodeHelloReply(bytes))).toBeUndefined();
      }),
      { numRuns: 1000 },
    );
  });
});

test('a hello reply round-trips', async () => {
  await fc.assert(
    fc.property(reply, (sent) => {
      expect(decodeHelloReply(encodeHelloReply(sent))).toEqual({ ...sent, release: RELEASE });
    }),
  );
});
