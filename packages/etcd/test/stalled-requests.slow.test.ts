import { once } from 'node:events';
import { type ClientHttp2Stream, constants } from 'node:http2';
import { connect } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import type { EtcdServer } from '../src/index.js';
import { schema } from '../src/wire/schema.js';
import { Client, frame, serve, startStore } from './port-support.js';

skipStalls();

const key = Buffer.from('k');
const range = frame(schema.RangeRequest, { key });
const watch = frame(schema.WatchRequest, { createRequest: { ...schema.WatchCreateRequest.create(), key } });
const tokens = () => undefined;
const neverMs = 600_000;
/** With these settings, a client accepts no response body. */
const noWindow = { settings: { initialWindowSize: 0 } };
const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const emptySettings = '\0\0\0\x04\0\0\0\0\0';

/** Sends `text` and nothing more. Resolves with the server's output once it has closed the connection. */
async function sendUntilClosed({ address }: EtcdServer, text: string): Promise<string> {
  const socket = connect(Number(address.split(':')[1]), '127.0.0.1').on('error', () => {});
  onTestFinished(() => void socket.destroy());
  let received = '';
  socket.on('data', (chunk) => (received += chunk.toString('latin1'))).write(text, 'latin1');
  await new Promise((resolve) => socket.on('close', resolve));
  return received;
}

async function resetCode(stream: ClientHttp2Stream): Promise<number> {
  await new Promise((resolve) => stream.on('error', () => {}).on('close', resolve));
  return stream.rstCode;
}

describe('requests that are not served', () => {
  it('resets those beyond the limit of a client without a token', async () => {
    const client = new Client(await serve({ tokens, limits: { silenceTimeoutMs: neverMs } }), noWindow);
    await once(client.session, 'remoteSettings');
    const streams = Array.from({ length: 321 }, () =>
      client.session.request({ ':method': 'POST', ':path': '/v3/kv/put' }),
    );
    const codes = streams.map(resetCode);
    expect(await codes[320]).toBe(constants.NGHTTP2_REFUSED_STREAM);
    expect(streams.filter(({ closed }) => closed)).toHaveLength(1);
  });

  it('closes an HTTP/1.1 connection that pipelines too many', async () => {
    const server = await serve({ tokens, limits: { silenceTimeoutMs: neverMs } });
    const received = await sendUntilClosed(server, 'GET /x HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(1000));
    expect(received.split('HTTP/1.1 404').length).toBeLessThan(1000);
  });

  it('discards their bodies', async () => {
    const client = new Client(await serve({ tokens, limits: { silenceTimeoutMs: neverMs } }), noWindow);
    const stream = client.session.request({ ':method': 'POST', ':path': '/v3/kv/put' }).on('error', () => {});
    await once(stream.end(Buffer.alloc(1_000_000)), 'finish');
    expect(stream.closed).toBe(false);
  });

  it('stops counting those that are complete', async () => {
    const server = await serve({ tokens });
    const client = new Client(server);
    for (let n = 0; n < 4; n++) {
      const outcomes = await Promise.all(Array.from({ length: 100 }, async () => client.put()));
      expect(new Set(outcomes.map(({ code }) => code))).toEqual(new Set([3]));
    }
    const socket = connect(Number(server.address.split(':')[1]), '127.0.0.1');
    onTestFinished(() => void socket.destroy());
    for (let n = 0; n < 400; n++) {
      socket.write('POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{}');
      await once(socket, 'data');
    }
  });
});

describe('deadlines', () => {
  it.each([
    ['POST', '/v3/kv/put'],
    ['POST', '/v3/auth/authenticate'],
    ['POST', '/unknown'],
    ['GET', '/version'],
    ['GET', '/health'],
  ])('resets %s %s if a client without a token does not read the response', async (verb, path) => {
    const client = new Client(await serve({ tokens, limits: { silenceTimeoutMs: 20 } }), noWindow);
    const stream = client.session.request({ ':method': verb, ':path': path }, { endStream: true });
    expect(await resetCode(stream)).toBe(constants.NGHTTP2_CANCEL);
  });

  it('resets a gRPC call whose response is not read', async () => {
    const client = new Client(await serve({ limits: { silenceTimeoutMs: 20, frameTimeoutMs: 60 } }), noWindow);
    expect(await resetCode(client.open('KV/Range').stream.end(range))).toBe(constants.NGHTTP2_CANCEL);
  });

  it.each([
    ['HTTP/1.1 headers', 'POST /v3/kv/put HTTP/1.1\r\nHo'],
    ['headers of a second HTTP/1.1 request', 'GET /version HTTP/1.1\r\nHost: a\r\n\r\nGET /ver'],
    ['body of a refused request', 'POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n{'],
    ['body after an unknown Expect', 'POST /x HTTP/1.1\r\nHost: a\r\nExpect: x\r\nContent-Length: 9\r\n\r\n{'],
    ['HTTP/2 preface', preface.slice(0, 8)],
    // A HEADERS frame for stream 1 without the END_HEADERS flag.
    ['HTTP/2 headers', `${preface}${emptySettings}\0\0\x01\x01\0\0\0\0\x01\x83`],
  ])('closes a connection that stalls in the %s', async (name, text) => {
    const handshakeTimeoutMs = name === 'HTTP/2 preface' ? 50 : neverMs;
    const server = await serve({ tokens, limits: { silenceTimeoutMs: 20, handshakeTimeoutMs } });
    await expect(sendUntilClosed(server, text)).resolves.toBeTypeOf('string');
  });

  it('times out a stream within the prefix of a message, but not between messages', async () => {
    const client = new Client(await serve({ limits: { silenceTimeoutMs: 50 } }));
    const [idle, stalled] = [client.open('Watch/Watch'), client.open('Watch/Watch')];
    await once(idle.stream.on('data', () => {}).end(watch), 'data');
    stalled.stream.write(watch.subarray(0, 2));
    // Node.js rejects these headers without reporting a stream, which must not count as incomplete headers.
    await resetCode(client.session.request({ ':path': '/version', 'content-length': 'x' }));
    expect(await stalled.outcome).toMatchObject({ code: 4 });
    expect(await client.put()).toMatchObject({ code: 0 });
    expect(idle.stream.closed).toBe(false);
  });

  it('counts the time that a request waits for capacity', async () => {
    const limits = { maxClientRequestBytes: 1024, silenceTimeoutMs: 50, frameTimeoutMs: 100 };
    const node = await startStore();
    const client = new Client(await serve({ limits }, node));
    await client.put();
    const propose = vi.spyOn(node, 'propose').mockReturnValue(new Promise(() => {}));
    const { stream } = client.open('KV/Put');
    stream.end(frame(schema.PutRequest, { key }));
    await vi.waitFor(() => expect(propose).toHaveBeenCalled());
    expect(await client.put()).toMatchObject({ code: 4 });
    stream.close(constants.NGHTTP2_CANCEL);
  });
});

it('limits the streams that buffer requests while their client does not read', async () => {
  const client = new Client(await serve({ limits: { maxClientReplyBytes: 1 } }), noWindow);
  await once(client.open('KV/Range').stream.end(range), 'response');
  const outcomes = Array.from({ length: 1025 }, async () => {
    const { stream, outcome } = client.open('Watch/Watch');
    stream.write(watch);
    return outcome;
  });
  expect((await Promise.race(outcomes)).message).toBe('etcdserver: too many requests');
});
