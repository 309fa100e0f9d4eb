import { connect, constants } from 'node:http2';
import type { ClientHttp2Session, ClientHttp2Stream, IncomingHttpHeaders } from 'node:http2';
import { decodeResponse, encodeRequest } from './schema.js';
import type { Message } from './schema.js';

/** The gRPC service and the gateway path of each method. Streams are tested only over gRPC. */
const methods = {
  Range: ['etcdserverpb.KV', 'kv/range'],
  Put: ['etcdserverpb.KV', 'kv/put'],
  DeleteRange: ['etcdserverpb.KV', 'kv/deleterange'],
  Txn: ['etcdserverpb.KV', 'kv/txn'],
  Compact: ['etcdserverpb.KV', 'kv/compaction'],
  LeaseGrant: ['etcdserverpb.Lease', 'lease/grant'],
  LeaseRevoke: ['etcdserverpb.Lease', 'lease/revoke'],
  LeaseTimeToLive: ['etcdserverpb.Lease', 'lease/timetolive'],
  LeaseLeases: ['etcdserverpb.Lease', 'lease/leases'],
  LeaseKeepAlive: ['etcdserverpb.Lease'],
  Watch: ['etcdserverpb.Watch'],
  Lock: ['v3lockpb.Lock', 'lock/lock'],
  Unlock: ['v3lockpb.Lock', 'lock/unlock'],
  Campaign: ['v3electionpb.Election', 'election/campaign'],
  Proclaim: ['v3electionpb.Election', 'election/proclaim'],
  Resign: ['v3electionpb.Election', 'election/resign'],
  Leader: ['v3electionpb.Election', 'election/leader'],
  Observe: ['v3electionpb.Election'],
} as const;
export type Method = keyof typeof methods;

/** A client of one member. It returns errors like responses, so that they can be compared too. */
export class Client {
  readonly #url: string;
  readonly #session: ClientHttp2Session;

  constructor(url: string) {
    this.#url = url;
    // Each open stream reports the error too.
    this.#session = connect(url).on('error', () => {});
  }

  async call(method: Method, request: Message, useGateway = false, signal?: AbortSignal): Promise<Message> {
    const path = methods[method][1];
    if (useGateway && path !== undefined) {
      const options = { method: 'POST', body: JSON.stringify(request), signal: signal ?? null };
      const response = await fetch(`${this.#url}/v3/${path}`, options).catch((error: unknown) => {
        if (signal?.aborted !== true) throw error;
      });
      if (response === undefined) return { canceled: true };
      const body = (await response.json()) as Message;
      return response.ok ? body : { httpStatus: response.status, ...body };
    }
    return new Promise((resolve) => {
      const stream = this.#open(method, (response) => {
        resolve(response);
        if (method === 'Observe') stream.close(constants.NGHTTP2_CANCEL);
      }).end(frame(method, request));
      signal?.addEventListener('abort', () => {
        resolve({ canceled: true });
        stream.close(constants.NGHTTP2_CANCEL);
      });
    });
  }

  /** Opens a watch stream and returns the function that sends its requests. */
  watch(onResponse: (response: Message) => void): (request: Message) => void {
    const stream = this.#open('Watch', onResponse);
    return (request) => void stream.write(frame('Watch', request));
  }

  close(): void {
    this.#session.destroy();
  }

  #open(method: Method, onResponse: (response: Message) => void): ClientHttp2Stream {
    const stream = this.#session.request({
      ':method': 'POST',
      ':path': `/${methods[method][0]}/${method}`,
      'content-type': 'application/grpc',
      'user-agent': 'test',
      te: 'trailers',
    });
    const checkStatus = ({ 'grpc-status': code = '0', 'grpc-message': text }: IncomingHttpHeaders): void => {
      if (code !== '0') onResponse({ code: Number(code), message: decodeURIComponent(String(text)) });
    };
    let unread = Buffer.alloc(0);
    stream.on('data', (chunk: Buffer) => {
      unread = Buffer.concat([unread, chunk]);
      while (unread.length >= 5 && unread.length >= 5 + unread.readUInt32BE(1)) {
        const end = 5 + unread.readUInt32BE(1);
        onResponse(decodeResponse(method, unread.subarray(5, end)));
        unread = unread.subarray(end);
      }
    });
    stream.on('error', (error: Error) => onResponse({ streamError: error.message }));
    return stream.on('response', checkStatus).on('trailers', checkStatus);
  }
}

function frame(method: Method, request: Message): Buffer {
  const payload = encodeRequest(method, request);
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(payload.length, 1);
  return Buffer.concat([prefix, payload]);
}
