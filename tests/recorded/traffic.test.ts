import { readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { gunzipSync } from 'node:zlib';
import { createNode } from '@raft/core';
import type { Call, Storage } from '@raft/core';
import { kvService, KvStateMachine } from '@raft/kv';
import { memoryStorage } from '@raft/storage-memory';
import { grpcTransport } from '@raft/transport-grpc';
import { tcpTransport } from '@raft/transport-tcp';
import protobuf from 'protobufjs';
import { describe, expect, it, onTestFinished } from 'vitest';

interface Connection {
  readonly sent: string;
  readonly answered: string;
}
interface Traffic {
  /** The storage id, last index and term of node 2 (the follower) at the end of the recording. */
  readonly storeId: string;
  readonly lastIndex: number;
  readonly term: number;
  readonly addresses: Readonly<Record<string, string>>;
  readonly leader: Connection;
  readonly follower: Connection;
  /** A client that writes, followed by one that reads. */
  readonly clients: readonly Connection[];
}

/** The fixture was written by `record-traffic.mjs` and includes the old version's `.proto` files. */
const { protos, ...recorded } = JSON.parse(readFileSync(new URL('traffic.json', import.meta.url), 'utf8')) as {
  protos: string[];
  tcp: Traffic;
  grpc: Traffic;
};
const unpacked = (text: string): Buffer => gunzipSync(Buffer.from(text, 'base64'));
const theirs = new protobuf.Root();
for (const text of protos) protobuf.parse(unpacked(text).toString(), theirs);

function decode<T>(type: string, messages: readonly Buffer[]): T[] {
  const known = theirs.lookupType(type);
  return messages.map((bytes) => known.toObject(known.decode(bytes), { longs: Number, bytes: String }) as T);
}

/** Returns the length of the HTTP/2 client connection preface, or 0 if there is none. */
const prefaceOf = (bytes: Buffer): number => (bytes.toString('latin1', 0, 3) === 'PRI' ? 24 : 0);

/** Extracts the messages from the complete frames in one direction of a connection. */
const messagesOf = {
  tcp(bytes: Buffer): Buffer[] {
    const messages: Buffer[] = [];
    for (let at = 0; at + 9 <= bytes.length; at += 9 + bytes.readUInt32BE(at)) {
      const end = at + 9 + bytes.readUInt32BE(at);
      // Keep envelopes and replies, and skip connection control frames.
      if ([3, 5].includes(bytes.readUInt8(at + 4)) && end <= bytes.length) messages.push(bytes.subarray(at + 9, end));
    }
    return messages;
  },
  grpc(bytes: Buffer): Buffer[] {
    const data: Buffer[] = [];
    for (let at = prefaceOf(bytes); at + 9 <= bytes.length; at += 9 + bytes.readUIntBE(at, 3))
      if (bytes.readUInt8(at + 3) === 0) data.push(bytes.subarray(at + 9, at + 9 + bytes.readUIntBE(at, 3)));
    const stream = Buffer.concat(data);
    const messages: Buffer[] = [];
    for (let at = 0; at + 5 <= stream.length; at += 5 + stream.readUInt32BE(at + 1)) {
      const end = at + 5 + stream.readUInt32BE(at + 1);
      if (end <= stream.length) messages.push(stream.subarray(at + 5, end));
    }
    return messages;
  },
};

const portOf = (address: string): number => Number(/\d+$/.exec(address)?.[0]);

/** Replays the recorded bytes to `address`. Returns a function that returns everything received so far. */
function replay(address: string, { sent }: Connection): () => Buffer {
  const received: Buffer[] = [];
  const socket = connect(portOf(address), '127.0.0.1', () => socket.write(unpacked(sent)));
  socket.on('data', (chunk: Buffer) => void received.push(chunk)).on('error', () => {});
  onTestFinished(() => void socket.destroy());
  return () => Buffer.concat(received);
}

/** Returns where the handshake ends: after the first frame (TCP) or HEADERS frame (gRPC). Returns 0 if incomplete. */
const endOfHandshake = {
  tcp: (bytes: Buffer): number => (bytes.length < 9 ? 0 : 9 + bytes.readUInt32BE(0)),
  grpc(bytes: Buffer): number {
    for (let at = prefaceOf(bytes); at + 9 <= bytes.length; at += 9 + bytes.readUIntBE(at, 3))
      if (bytes.readUInt8(at + 3) === 1) return at + 9 + bytes.readUIntBE(at, 3);
    return 0;
  },
};

/** Starts a server that replays the recorded handshake response and collects the bytes of each connection. */
async function impersonate(kind: 'tcp' | 'grpc', { answered }: Connection) {
  const received: Buffer[] = [];
  const sockets: Socket[] = [];
  const server: Server = createServer((socket) => {
    const index = sockets.push(socket) - 1;
    received[index] = Buffer.alloc(0);
    const response = unpacked(answered);
    // An HTTP/2 client waits for the server's SETTINGS frame before it sends its handshake.
    let written = kind === 'grpc' ? 9 + response.readUIntBE(0, 3) : 0;
    socket.write(response.subarray(0, written));
    socket.on('error', () => {});
    socket.on('data', (chunk: Buffer) => {
      const all = (received[index] = Buffer.concat([received[index] ?? chunk, chunk]));
      if (endOfHandshake[kind](all) === 0) return;
      const end = endOfHandshake[kind](response);
      if (written < end) socket.write(response.subarray(written, end));
      written = end;
    });
  });
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  const { port } = server.address() as AddressInfo;
  return { address: `127.0.0.1:${port}`, received };
}

const transports = { tcp: tcpTransport, grpc: grpcTransport };

async function startCurrentNode(kind: 'tcp' | 'grpc', id: string, bootstrap: Record<string, string>, at?: string) {
  const traffic = recorded[kind];
  let serve: (call: Call) => void = () => {};
  const transport = transports[kind]({
    nodeId: id,
    clusterId: 'recorded',
    listen: '127.0.0.1:0',
    onCall: (call) => serve(call),
  });
  if (at !== undefined) {
    const setPeers = transport.setPeers.bind(transport);
    transport.setPeers = (group) => setPeers(group, new Map([['1', at]]));
  }
  const storage: Storage = memoryStorage();
  const open = storage.open.bind(storage);
  storage.open = async (identity) => ({ ...(await open(identity)), storeId: traffic.storeId });
  const node = createNode({
    id,
    clusterId: 'recorded',
    bootstrap,
    transport,
    storage,
    stateMachine: new KvStateMachine(),
    ...(id !== '1' && { electionTimeoutMs: { min: 20_000, max: 30_000 } }),
  });
  serve = kvService(node);
  await transport.start();
  await node.start();
  onTestFinished(async () => {
    await node.stop();
    await transport.close();
  });
  return { node, address: transport.address };
}

interface Envelope {
  readonly messages: readonly {
    readonly requestVoteResponse?: { readonly preVote?: boolean; readonly granted?: boolean };
    readonly appendEntriesResponse?: { readonly matchIndex?: number; readonly rejection?: object };
  }[];
}
type Replies = { readonly replies: readonly { readonly id: number }[] };

/** Masks the values that vary between runs, such as numbers and addresses. */
function shape(value: unknown): unknown {
  if (typeof value === 'number') return 'a number';
  if (typeof value === 'string') return value.replace(/^.*:\d+$/, 'an address');
  if (Array.isArray(value)) return value.slice(0, 1).map(shape);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, shape(one)]));
}

describe.each(['tcp', 'grpc'] as const)('%s traffic recorded from commit 1d222dd', (kind) => {
  const traffic = recorded[kind];
  const messages = messagesOf[kind];

  it('from clients gets responses of the same shape as in the recording', async () => {
    const { node, address } = await startCurrentNode(kind, '1', { 1: 'one:1' });
    await expect.poll(() => node.status().role).toBe('leader');
    const responses = (bytes: Buffer) =>
      decode<Replies>('kv.v1.ReplyBatch', messages(bytes))
        .flatMap(({ replies }) => replies)
        .toSorted((a, b) => a.id - b.id);
    const counts: number[] = [];
    for (const client of traffic.clients) {
      const then = responses(unpacked(client.answered));
      counts.push(then.length);
      const received = replay(address, client);
      await expect.poll(() => responses(received()).length).toBe(then.length);
      expect(responses(received()).map(shape)).toEqual(then.map(shape));
    }
    expect(counts).toEqual([5, 3]);
  });

  it('from a leader wins the vote, and its entries are applied and acknowledged', async () => {
    const leader = await impersonate(kind, traffic.follower);
    const { node, address } = await startCurrentNode(kind, '2', { ...traffic.addresses }, leader.address);
    replay(address, traffic.leader);
    const { lastIndex, term } = traffic;
    await expect.poll(() => node.status()).toMatchObject({ appliedIndex: lastIndex, term });
    const read = await node.read({ type: 'get', key: new TextEncoder().encode('a') }, { level: 'local' });
    expect(read.type === 'get' && new TextDecoder().decode(read.found?.value)).toBe('last');

    const responses = () =>
      decode<Envelope>('raft.v1.Envelope', leader.received.flatMap(messages)).flatMap((envelope) => envelope.messages);
    const matched = () => responses().map(({ appendEntriesResponse }) => appendEntriesResponse?.matchIndex ?? 0);
    await expect.poll(() => Math.max(0, ...matched())).toBe(lastIndex);
    expect(responses().filter((each) => each.appendEntriesResponse?.rejection !== undefined)).toEqual([]);
    const votes = responses().flatMap(({ requestVoteResponse }) => requestVoteResponse ?? []);
    expect(votes).toContainEqual(expect.objectContaining({ granted: true }));
  });
});
