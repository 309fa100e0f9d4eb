import { inspect } from 'node:util';
import { createNode, silent, startNode } from '@raft/core';
import type { CallHandler, NodeAuth, TransportOptions } from '@raft/core';
import { KvClient, kvService, KvStateMachine } from '@raft/kv';
import type { KvNode, KvServiceOptions } from '@raft/kv';
import { memoryStorage } from '@raft/storage-memory';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { memoryNetwork } from '@raft/transport-memory';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { describe, expect, onTestFinished, test } from 'vitest';
import { freeBasePort } from '../../support/ports.js';
import { until } from '../../support/until.js';

const clusterToken = 'the-cluster-token';
const clientTokens = { read: 'the-token-of-a-reader', write: ['the-token-of-a-writer', undefined] };
const auth: NodeAuth = { clusterToken, clientTokens };
const slow = { timeoutMs: 20_000 };

/** `127.1` is a loopback address, but not literally, so it counts as a network address. */
async function start(options: object, host: string = '127.0.0.1') {
  const port = await freeBasePort();
  const node = await startNode({
    id: '1',
    bootstrap: { 1: `${host}:${port}` },
    isNew: true,
    storage: memoryStorage(),
    stateMachine: new KvStateMachine(),
    transport: tcpTransport,
    service: kvService,
    auth,
    logger: silent,
    ...options,
  });
  onTestFinished(() => node.stop());
  return { node, address: `127.0.0.1:${port}` };
}

describe.each([
  ['tcp', tcpTransport, tcpConnector],
  ['grpc', grpcTransport, grpcConnector],
] as const)('auth over %s', (_, transport, connector) => {
  /** The peer's own token is optional, so that only the node can refuse the connection. */
  async function admitsPeer(address: string, token: string | undefined): Promise<boolean> {
    let isRefused = false;
    const peer = transport({
      nodeId: '2',
      clusterId: 'raft',
      listen: '127.0.0.1:0',
      clusterToken: token === undefined ? undefined : { tokens: [token], optional: true },
      logger: (_level, message) => void (isRefused ||= message.includes('cluster token')),
    });
    onTestFinished(() => peer.close());
    await peer.start();
    peer.setPeers('default', new Map([['1', address]]));
    await until(() => isRefused || peer.stats().peers['1']?.connected === true, 'the node responds to the peer');
    return !isRefused;
  }

  async function write(address: string, token: string | undefined): Promise<string> {
    await using client = new KvClient({ peers: [address], connector: connector(), token, logger: silent });
    return await client.set('key', 'value', slow).then(
      () => 'written',
      (error) => error.code,
    );
  }

  test.each(['127.0.0.1', '127.1'])('admits only peers and clients with a token, on %s', async (host) => {
    const { address } = await start({ transport }, host);
    const peers = [clusterToken, undefined, 'another-cluster-token', clientTokens.read];
    expect(await Promise.all(peers.map((token) => admitsPeer(address, token)))).toEqual([true, false, false, false]);
    const clients = [clientTokens.write[0], clientTokens.read, undefined, clusterToken];
    expect(await Promise.all(clients.map((token) => write(address, token)))).toEqual([
      'written',
      'RAFT_PERMISSION_DENIED',
      'RAFT_UNAUTHENTICATED',
      'RAFT_UNAUTHENTICATED',
    ]);
  });

  test('admits no client without clientTokens, even with insecure, which admits any peer', async () => {
    const warnings: string[] = [];
    const logger = (_level: string, message: string): void => void warnings.push(message);
    const { address } = await start({ transport, logger, auth: { clusterToken, insecure: true } }, '127.1');
    expect(await admitsPeer(address, undefined)).toBe(true);
    expect(await write(address, undefined)).toBe('RAFT_UNAUTHENTICATED');
    expect(warnings).toContainEqual(expect.stringContaining('remove auth.insecure'));
  });
});

const withOptions = (own: object) => (options: TransportOptions) => tcpTransport({ ...own, ...options });
const tokens = () => ({ name: 'anyone', role: 'admin' as const });
const open: CallHandler = (call) => call.respond(new Uint8Array());
const existing = tcpTransport({ nodeId: '1', clusterId: 'raft', listen: '127.0.0.1:0' });
const withUnaryService = (options: TransportOptions) =>
  grpcTransport({ ...options, services: () => [{ name: 'test.Open', methods: {} }] });

test.each<[string, object, RegExp]>([
  ['a token outside of auth', { auth: undefined, clientTokens }, /use auth: { clientTokens }/],
  ['a transport that ignores auth', { transport: memoryNetwork().transport }, /^the transport does not use auth/],
  ['a transport object', { transport: existing }, /^the transport does not use auth/],
  ["the transport's clusterToken", { transport: withOptions({ clusterToken: { tokens: ['x'] } }) }, /^cannot combine/],
  ["the transport's isValidToken", { transport: withOptions({ isValidToken: () => true }) }, /^cannot combine/],
  [
    'a service that drops its options',
    { service: (node: KvNode) => kvService(node) },
    /^the service does not use auth/,
  ],
  [
    "the service's tokens",
    { service: (node: KvNode, options: KvServiceOptions) => kvService(node, { ...options, tokens }) },
    /^the service does not use auth/,
  ],
  ['a custom handler', { service: () => open }, /^the service does not use auth/],
  [
    "the transport's own handler",
    { auth: { clusterToken }, service: undefined, transport: withOptions({ onCall: open }) },
    /does not set checksTokens/,
  ],
  ['a unary service without tokens', { transport: withUnaryService }, /does not set checksTokens/],
  ['clientTokens without a service', { service: undefined }, /^auth.clientTokens requires service/],
  ['an unset clusterToken', { auth: { clusterToken: undefined, clientTokens } }, /^invalid clusterToken: no token/],
  ['a short token', { auth: { clusterToken: 'short' } }, /^invalid clusterToken: a token must be 16-1024/],
  ['a misspelled name', { auth: { clusterToken, clientToken: clientTokens } }, /use clientTokens$/],
  ['insecure as a string', { auth: { clusterToken, insecure: 'false' } }, /^invalid auth.insecure/],
  ['a token in place of the object', { auth: clusterToken }, /^invalid auth/],
  ['null', { auth: null }, /^invalid auth/],
])('a node with auth does not start with %s', async (_, options, message) => {
  const error: unknown = await start(options).catch((error: unknown) => error);
  expect(error).toMatchObject({ code: 'RAFT_INVALID_ARGUMENT', message: expect.stringMatching(message) });
  expect(inspect(error)).not.toMatch(/the-cluster-token|the-token-of/);
});

test('createNode refuses auth, which it cannot pass to its transport', () => {
  const transport = memoryNetwork().transport({ nodeId: '1' });
  const options = { id: '1', transport, storage: memoryStorage(), stateMachine: new KvStateMachine(), auth };
  expect(() => createNode(options)).toThrow('createNode does not support auth');
});
