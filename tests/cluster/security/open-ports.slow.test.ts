import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startNode } from '@raft/core';
import type { CallHandler } from '@raft/core';
import { serveEtcd } from '@raft/etcd';
import { KvClient, kvService, KvStateMachine, kvUnaryService } from '@raft/kv';
import type { KvNode, KvTokens } from '@raft/kv';
import { pipeTransport } from '@raft/net';
import type { PipeEvents, PipeNetwork, PipeTransportOptions } from '@raft/net';
import { isLocalOnly } from '@raft/net/internal';
import { decodeHelloReply, encodeHello } from '@raft/proto/internal';
import { memoryStorage } from '@raft/storage-memory';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import type { GrpcTransportOptions } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { describe, expect, onTestFinished, test } from 'vitest';
import { makeToken, tokenLine } from '../../../apps/server/src/auth/tokens.js';
import { makeAuthority } from '../../support/certificates.js';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { startNode as startServer } from '../support/node.js';

/** This is a loopback address, but not literally, so it counts as a network address. */
const host = '127.1';
const secret = 'the secret of this cluster';
const clusterToken = { tokens: [secret] };
const tokens: KvTokens = (token) => (token === 'valid' ? { name: 'app', role: 'write' } : undefined);
const withTokens = (node: KvNode): CallHandler => kvService(node, { tokens });
const tls = makeAuthority('ours').issue('1');
const optionalTls = { ...tls, optional: true };
const custom = (): CallHandler => (call) => call.fail('no');

async function start(
  transport: typeof tcpTransport | typeof grpcTransport,
  options: Partial<GrpcTransportOptions>,
  service?: (node: KvNode) => CallHandler,
) {
  const port = await freeBasePort();
  const warnings: string[] = [];
  const node = await startNode({
    id: '1',
    bootstrap: { 1: `${host}:${port}` },
    storage: memoryStorage(),
    stateMachine: new KvStateMachine(),
    transport: (given) => transport({ ...given, ...options }),
    service,
    logger: (_level, message, fields) => void (fields?.['event'] === 'unprotected_port' && warnings.push(message)),
  });
  onTestFinished(() => node.stop());
  return { node, warnings, address: `127.0.0.1:${port}` };
}

test('only a literal loopback address is local', () => {
  const local = ['127.0.0.1:1', '127.255.0.9:0', 'localhost:1', 'LOCALHOST:1', '[::1]:1'];
  const others = ['0.0.0.0:1', '[::]:1', 'host:1', 'localhost.example:1', '127.0.0.1.example:1', '127.0.0.256:1'];
  expect([...local, ...others].filter(isLocalOnly)).toEqual(local);
});

describe('pipes', () => {
  function open(options: Partial<PipeTransportOptions>) {
    let accept: Parameters<PipeNetwork['listen']>[1];
    const network: PipeNetwork = {
      connect: () => expect.unreachable(),
      async listen(_address, given) {
        accept = given;
        return { close() {} };
      },
    };
    const transport = pipeTransport(
      { nodeId: '1', clusterId: 'raft', listen: 'host:1', logger() {}, ...options },
      network,
    );
    onTestFinished(() => transport.close());
    function greet(kind: 'peer' | 'client') {
      const replies: Uint8Array[] = [];
      let events: PipeEvents;
      accept((given) => {
        events = given;
        return { send: (reply) => void replies.push(reply), close: () => given.closed('closed') };
      });
      events!.received(encodeHello({ kind, clusterId: 'raft', nodeId: '2', targetId: '1', address: '' }));
      return decodeHelloReply(replies[0]!);
    }
    return { transport, greet };
  }

  test('need a cluster token on a network address', () => {
    expect(() => open({})).toThrow(/could connect as a peer.*set the transport's clusterToken, or listen/);
  });

  test.each<[string, Partial<PipeTransportOptions>, boolean]>([
    ['a loopback address', { listen: 'localhost:1' }, true],
    ['insecure', { insecure: true }, true],
    ['an optional token', { clusterToken: { ...clusterToken, optional: true } }, true],
    ['a token', { clusterToken }, false],
  ])('admit no client, and a peer without the token only as configured, with %s', async (_, options, admitsPeer) => {
    const { transport, greet } = open(options);
    transport.serve?.(custom());
    await transport.start();
    expect([greet('client').accepted, greet('peer').accepted]).toEqual([false, admitsPeer]);
  });
});

describe.each([
  ['tcp', tcpTransport, tcpConnector],
  ['grpc', grpcTransport, grpcConnector],
] as const)('a node on a network address, over %s', (_, transport, connector) => {
  test.each<[string, object, typeof withTokens | undefined, RegExp]>([
    ['no cluster token', { clusterToken: undefined }, withTokens, /could connect as a peer/],
    ['an empty string as its token and tls', { clusterToken: '', tls: '' }, undefined, /could connect as a peer/],
    ['an unset token', { clusterToken: { tokens: [undefined] } }, undefined, /^invalid clusterToken/],
    ['insecure as a string', { insecure: 'false' }, undefined, /^invalid insecure/],
    ['a service without tokens', { clusterToken }, kvService, /set the service's tokens/],
    ['only isValidToken', { clusterToken, isValidToken: () => false }, kvService, /set the service's tokens/],
    ['a custom handler', { clusterToken }, custom, /check caller\.token/],
  ])('does not start with %s', async (_, options, service, message) => {
    const error: Error = await start(transport, options, service).catch((error) => error);
    expect(error).toMatchObject({ code: 'RAFT_INVALID_ARGUMENT', message: expect.stringMatching(message) });
  });

  test.each<[string, object, typeof withTokens | undefined]>([
    ['a cluster token and no service', { clusterToken }, undefined],
    ['a custom handler and isValidToken', { clusterToken, isValidToken: () => false }, custom],
    ['insecure', { insecure: true }, kvService],
  ])('starts with %s', async (_, options, service) => {
    await expect(start(transport, options, service)).resolves.toBeDefined();
  });

  test.each<[string, object, typeof withTokens, RegExp[]]>([
    [
      'an optional token',
      { clusterToken: { ...clusterToken, optional: true } },
      withTokens,
      [/clusterToken\.optional/],
    ],
    ['optional TLS', { tls: optionalTls }, kvService, [/as a peer.*remove tls\.optional/]],
    [
      'optional TLS and no client tokens',
      { tls: optionalTls, clusterToken },
      kvService,
      [/as a client.*tls\.optional/],
    ],
    ['optional TLS and both tokens', { tls: optionalTls, clusterToken }, withTokens, []],
    ['required TLS', { tls, clusterToken: { ...clusterToken, optional: true } }, kvService, []],
  ])('warns only if the port is open, with %s', async (_, options, service, expected) => {
    const { warnings } = await start(transport, options, service);
    expect(warnings).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
  });

  test.each([false, true])('serves only clients with a token (insecure: %s)', async (insecure) => {
    const { address } = await start(transport, { clusterToken, insecure }, withTokens);
    const read = async (token?: string): Promise<unknown> => {
      await using client = new KvClient({ peers: [address], connector: connector(), token });
      return await client.get('key', { timeoutMs: 20_000 }).catch((error) => error.code);
    };
    expect([await read('valid'), await read()]).toEqual([undefined, 'RAFT_UNAUTHENTICATED']);
  });
});

test('a unary gRPC service on a network address needs tokens', async () => {
  const { node } = await start(tcpTransport, { clusterToken });
  const open = { clusterToken, services: () => [kvUnaryService(node)] };
  await expect(start(grpcTransport, open)).rejects.toThrow("set the service's tokens");
  await start(grpcTransport, { clusterToken, services: [kvUnaryService(node, { tokens })] });
});

describe('serveEtcd', () => {
  test('needs tokens on a network address', async () => {
    const { node } = await start(tcpTransport, { clusterToken });
    const listen = `${host}:0`;
    await expect(serveEtcd(node, { listen })).rejects.toThrow('set tokens or tls');
    for (const options of [{ listen: '127.0.0.1:0' }, { listen, insecure: true }, { listen, tokens }])
      await (await serveEtcd(node, options)).close();
  });

  test('warns of optional TLS without tokens', async () => {
    const { node, warnings } = await start(tcpTransport, { clusterToken });
    await (await serveEtcd(node, { listen: `${host}:0`, tls: optionalTls })).close();
    expect(warnings).toEqual([expect.stringContaining('remove tls.optional')]);
  });

  test("does not bypass the tokens of the node's service, even on loopback", async () => {
    const { node } = await start(tcpTransport, { clusterToken }, withTokens);
    await expect(serveEtcd(node, { listen: '127.0.0.1:0' })).rejects.toThrow('pass tokens to serveEtcd too');
    await (await serveEtcd(node, { listen: '127.0.0.1:0', tokens })).close();
  });
});

describe('raft-server', () => {
  async function prepare(flags: string) {
    const directory = temporaryDirectory();
    const [data, file] = [join(directory, 'data'), join(directory, 'tokens')];
    writeFileSync(file, tokenLine('app', 'write', makeToken()));
    const line = `${flags} --transport tcp --storage simplefile --data ${data}`.replace('TOKENS', file);
    return { data, args: line.replaceAll('PORT', String(await freeBasePort())).split(' ') };
  }
  const member = `--id 1 --peers 1=${host}:PORT`;

  test.each<[string, string | undefined, string]>([
    [member, undefined, 'add --auth-tokens and --cluster-token-file,'],
    [member, secret, 'add --auth-tokens,'],
    [`${member} --auth-tokens TOKENS`, undefined, 'add --cluster-token-file,'],
    [`${member} --auth-tokens TOKENS`, '', 'RAFT_CLUSTER_TOKEN is empty'],
    [`${member} --auth-tokens TOKENS --insecure`, `${secret}\n${'x'.repeat(15)}`, 'at least 16 characters'],
    [`--discover ${host}:PORT --listen ${host}:PORT`, undefined, 'add --auth-tokens and'],
    [`--id 1 --peers 1=127.0.0.1:PORT --etcd-listen ${host}:0`, secret, 'cannot listen on --etcd-listen'],
  ])('refuses %s with the cluster token %j before writing anything', async (flags, token, message) => {
    const { args, data } = await prepare(flags);
    await expect(startServer(args, token === undefined ? {} : { RAFT_CLUSTER_TOKEN: token })).rejects.toThrow(message);
    expect(existsSync(data)).toBe(false);
  });

  test.each([
    [`${member} --auth-tokens TOKENS`, { RAFT_CLUSTER_TOKEN: 'x'.repeat(16) }],
    [`${member} --insecure --etcd-listen ${host}:0`, {}],
  ])('starts with %s', async (flags, env) => {
    const server = await startServer((await prepare(flags)).args, env);
    onTestFinished(() => server.close());
    expect(server.status().id).toBe('1');
  });
});
