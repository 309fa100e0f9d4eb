import { once } from 'node:events';
import { request as httpRequest } from 'node:http';
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  type OutgoingHttpHeaders,
  type SecureClientSessionOptions,
} from 'node:http2';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';
import { startNode } from '@raft/core';
import { type KvNode, KvStateMachine } from '@raft/kv';
import { onTestFinished } from 'vitest';
import { memoryStorage } from '../../storage-memory/src/index.js';
import { memoryNetwork } from '../../transport-memory/src/index.js';
import { type EtcdOptions, type EtcdServer, serveEtcd } from '../src/index.js';
import type { MessageType } from '../src/wire/message.js';
import { decode, encode } from '../src/wire/protobuf.js';
import { schema } from '../src/wire/schema.js';

/** Starts node 1. With more than one voter, it never finds a leader. */
export async function startStore(voters = ['1'], bootstrapFromClock = false, automatic = 3): Promise<KvNode> {
  const standalone = voters.length === 1;
  const node = await startNode({
    id: '1',
    bootstrap: Object.fromEntries(voters.map((id) => [id, id])),
    bootstrapFromClock,
    storage: memoryStorage(),
    transport: Object.assign(memoryNetwork().transport({ nodeId: '1' }), { standalone }),
    stateMachine: new KvStateMachine(),
    commandVersions: { ...new KvStateMachine().commandVersions, automatic },
    heartbeatIntervalMs: 10,
    // A leader steps down when its event loop stalls for an election timeout, which must not happen on a busy machine.
    electionTimeoutMs: standalone ? { min: 10_000, max: 20_000 } : { min: 20, max: 40 },
    logger: () => {},
  });
  onTestFinished(async () => node.stop());
  return node;
}

export async function serve(options: Partial<EtcdOptions> = {}, node?: KvNode): Promise<EtcdServer> {
  const server = await serveEtcd(node ?? (await startStore()), { listen: '127.0.0.1:0', ...options });
  onTestFinished(async () => server.close());
  return server;
}

export interface Outcome {
  readonly code: number;
  readonly message: string;
}

export function frame<Message>(type: MessageType<Message>, message: Partial<Message>): Buffer {
  const bytes = encode(type, message, 5).fill(0, 0, 5);
  bytes.writeUInt32BE(bytes.length - 5, 1);
  return bytes;
}

/** A gRPC client that leaves framing and flow control to the test. */
export class Client {
  readonly session: ClientHttp2Session;

  constructor({ url }: { url: string }, tls: SecureClientSessionOptions = {}) {
    this.session = connect(url, { maxSessionMemory: 1000, ...tls }).on('error', () => {});
    onTestFinished(() => this.session.destroy());
  }

  open(name: string, headers: OutgoingHttpHeaders = {}): { stream: ClientHttp2Stream; outcome: Promise<Outcome> } {
    const path = {
      ':method': 'POST',
      ':path': `/etcdserverpb.${name}`,
      'content-type': 'application/grpc',
      'user-agent': 'test',
    };
    const stream = this.session.request({ ...path, ...headers }).on('error', () => {});
    const outcome = new Promise<Outcome>((resolve) => {
      const settle = (fields: Record<string, unknown>): void => {
        const { 'grpc-status': code, 'grpc-message': message = '' } = fields as Record<string, string>;
        if (code !== undefined) resolve({ code: Number(code), message: decodeURIComponent(message) });
      };
      stream.on('response', settle).on('trailers', settle);
      stream.on('close', () => resolve({ code: -1, message: 'closed without a status' }));
    });
    return { stream, outcome };
  }

  async call(name: string, body: Buffer = Buffer.alloc(5), headers?: OutgoingHttpHeaders): Promise<Outcome> {
    const { stream, outcome } = this.open(name, headers);
    stream.end(body).resume();
    return outcome;
  }

  async put(value: Uint8Array = Buffer.from('v'), headers?: OutgoingHttpHeaders): Promise<Outcome> {
    return this.call('KV/Put', frame(schema.PutRequest, { key: Buffer.from('k'), value }), headers);
  }

  /** Resolves once the server has processed everything that was sent before. */
  async sync(): Promise<void> {
    await once(this.session.request({ ':path': '/version' }).resume(), 'end');
  }
}

export async function* messages<Message>(
  stream: ClientHttp2Stream,
  type: MessageType<Message>,
): AsyncGenerator<Message> {
  let buffered = Buffer.alloc(0);
  for await (const chunk of stream) {
    buffered = Buffer.concat([buffered, chunk as Buffer]);
    while (buffered.length >= 5 && buffered.length >= 5 + buffered.readUInt32BE(1)) {
      const end = 5 + buffered.readUInt32BE(1);
      yield decode(type, buffered.subarray(5, end));
      buffered = buffered.subarray(end);
    }
  }
}

export interface Reply {
  readonly status: number | undefined;
  readonly body: Record<string, unknown>;
}

/** Calls the gateway over HTTP/1.1. */
export async function post(
  { url }: { url: string },
  path: string,
  body: object | string = {},
  options: RequestOptions = {},
): Promise<Reply> {
  const request = url.startsWith('https') ? httpsRequest : httpRequest;
  return new Promise((resolve, reject) => {
    request(url + path, { method: 'POST', agent: false, ...options }, (response) => {
      text(response)
        .then((json) => resolve({ status: response.statusCode, body: JSON.parse(json) as Reply['body'] }))
        .catch(reject);
    })
      .on('error', reject)
      .end(typeof body === 'string' ? body : JSON.stringify(body));
  });
}
