import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { ChannelError, RaftError } from '@raft/core';
import type { Call, Channel, ChannelErrorCode, Connector, Transport } from '@raft/core';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { encodeError } from '../../../packages/kv/src/wire/response.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { Attempts } from '../src/connection/attempts.js';
import { runClient } from '../src/cli.js';
import { findCluster } from '../src/connection/local-clusters.js';
import type { Candidate } from '../src/connection/local-clusters.js';
import { startCommand } from '@raft/cli/internal';
import type { TransportName } from '../src/connection/transports.js';
import { ServerCluster } from '../../../tests/process/support/cluster.js';

const closing: (() => Promise<void> | void)[] = [];
afterAll(async () => {
  for (const close of closing.splice(0)) await close();
});

async function client(...args: string[]): Promise<{ code: number; stdout: string; stderr: string }> {
  const outcome = { code: -1, stdout: '', stderr: '' };
  outcome.code = await runClient(args, {
    env: {},
    directory: tmpdir(),
    stdout: (output) => void (outcome.stdout += Buffer.from(output).toString()),
    stderr: (line) => void (outcome.stderr += line),
  });
  return outcome;
}

/** Starts a server that is already at its limit of one client. */
async function fullServer(transport: TransportName): Promise<string> {
  const listen = `127.0.0.1:${await freeBasePort()}`;
  const options = { nodeId: '1', clusterId: 'raft', listen, limits: { maxClients: 1 } };
  const onCall = (call: { respond(answer: Uint8Array): void }): void => call.respond(new Uint8Array());
  const server: Transport =
    transport === 'tcp' ? tcpTransport({ ...options, onCall }) : grpcTransport({ ...options, onCall });
  await server.start();
  const connector: Connector = transport === 'tcp' ? tcpConnector() : grpcConnector();
  const first = connector.connect(listen);
  closing.push(
    () => first.close(),
    async () => server.close(),
  );
  await first.request(new Uint8Array([1]));
  return listen;
}

/** Listens like a server, but closes each connection and reports it to `connected`. */
async function listener(connected: () => void = () => {}): Promise<string> {
  const server = createServer((socket) => {
    connected();
    socket.destroy();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  closing.push(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe.concurrent('a client that cannot reach any server', () => {
  it.each(['grpc', 'tcp'])('lists the addresses it tried over %s, and why each failed', async (transport) => {
    const port = await freeBasePort();
    const peers = `127.0.0.1:${port},127.0.0.1:${port + 1}`;
    const { code, stderr } = await client('get', 'k', '--peers', peers, '--transport', transport, '--timeout', '3s');
    expect([code, stderr]).toEqual([
      1,
      `raft-client: timed out after 3000 ms: no server is reachable over ${transport}: 127.0.0.1:${port} (connection refused), ` +
        `127.0.0.1:${port + 1} (connection refused); check that the servers are running and that --peers and --transport are correct\n`,
    ]);
  });

  it.each(['status', 'snapshot', 'configure --all'])('reports the same for %s', async (command) => {
    const address = `127.0.0.1:${await freeBasePort()}`;
    const { code, stderr } = await client(
      ...command.split(' '),
      '--peers',
      address,
      '--transport',
      'tcp',
      '--timeout',
      '60s',
    );
    expect([code, stderr]).toEqual([
      1,
      expect.stringContaining(`over tcp: ${address} (connection refused); check that`),
    ]);
  });

  it.each(['grpc', 'tcp'] as const)('reports why a server rejected it over %s', async (transport) => {
    const listen = await fullServer(transport);
    const args = ['set', 'k', 'v', '--peers', listen, '--transport', transport, '--timeout', '3s'];
    const { code, stderr } = await client(...args);
    expect([code, stderr]).toEqual([
      1,
      expect.stringContaining(`${listen} (the server is at capacity: 1 clients are connected, more are not allowed)`),
    ]);
    const candidates = [{ name: 'here', addresses: [listen], transport }];
    await expect(findCluster({ candidates, transport, timeoutMs: 1, note: () => {} })).rejects.toThrow(
      `; ${listen} rejected the connection: the server is at capacity: 1 clients are connected, more are not allowed`,
    );
  });

  it('reports where it looked for a cluster, and how to start one', async () => {
    const candidates = [{ name: 'here', addresses: [`127.0.0.1:${await freeBasePort()}`], transport: 'tcp' }] as const;
    await expect(findCluster({ candidates, transport: undefined, timeoutMs: 1, note: () => {} })).rejects.toThrow(
      `timed out after 1 ms: no cluster found on this machine; tried here; start a cluster with ${startCommand('raft-cluster')}, or specify `,
    );
    const address = await listener();
    const taken = [{ ...candidates[0], addresses: [...candidates[0].addresses, address] }];
    await expect(findCluster({ candidates: taken, transport: 'tcp', timeoutMs: 1, note: () => {} })).rejects.toThrow(
      `no cluster found on this machine over tcp; ${address} (closed by the other side); tried here; start a cluster with `,
    );
  });

  it('lists unreachable servers next to the error from the reachable ones', async () => {
    const cluster = { addresses: ['h:1', 'h:2'], transport: 'tcp' } as const;
    const attempts = new Attempts(cluster, {
      connect: (address) => ({
        closed: false,
        async request() {
          if (address === 'h:1') return new Uint8Array();
          throw new ChannelError('RAFT_CHANNEL_LOST', `cannot reach ${address}: connect ETIMEDOUT`, 'no');
        },
        close() {},
      }),
    });
    await Promise.allSettled(cluster.addresses.map(async (one) => attempts.connect(one).request(new Uint8Array())));
    expect(await attempts.explain('no leader is known')).toBe(
      'no leader is known; unreachable over tcp: h:2 (connect ETIMEDOUT)',
    );
  });

  it('suggests a longer timeout if the servers are reachable but slow', async () => {
    const attempts = new Attempts(
      { addresses: ['h:1'], transport: 'tcp' },
      {
        connect: (address) => ({
          closed: false,
          request: async () => Promise.reject(new ChannelError('RAFT_TIMEOUT', `${address} did not answer`, 'maybe')),
          close() {},
        }),
      },
    );
    await expect(attempts.connect('h:1').request(new Uint8Array())).rejects.toThrow('did not answer');
    expect(await attempts.explain('')).toBe(
      'no server is reachable over tcp: h:1 (connected, but did not respond in time); ' +
        'the servers may be busy or the network slow: increase --timeout',
    );
  });

  it.each([
    ['it is not using TLS', /; the servers do not use TLS: check that --peers is correct, or enable TLS on them/],
    [
      'it requires a client certificate, but none was sent',
      /; the servers use mutual TLS: add --tls-cert and --tls-key$/,
    ],
    [
      'its certificate is not signed by a trusted CA (self-signed certificate)',
      /; their certificates are signed by a different CA: pass that CA as --tls-ca$/,
    ],
    ["IP: 127.0.0.1 is not in the cert's list: ", /; their certificates are not valid for these hosts: /],
  ])('suggests a fix for %s', async (why, advice) => {
    const error = new ChannelError('RAFT_CHANNEL_LOST', `cannot reach h:1: ${why}`, 'no');
    const connector = { connect: () => ({ closed: false, request: async () => Promise.reject(error), close() {} }) };
    const attempts = new Attempts({ addresses: ['h:1'], transport: 'tcp' }, connector);
    await expect(attempts.connect('h:1').request(new Uint8Array())).rejects.toThrow(why);
    expect(await attempts.explain('')).toMatch(advice);
  });

  it('does not probe the other transport after a timeout or an error response', async () => {
    const errors = [
      ['RAFT_TIMEOUT', 'did not respond within 1000 ms'],
      ['RAFT_ABORTED', 'the request was aborted'],
      ['RAFT_CHANNEL_REFUSED', 'refused: the server is at capacity: 1 clients are connected, more are not allowed'],
    ] as const;
    let connections = 0;
    const address = await listener(() => void connections++);
    const connectionsAfter = async (
      code: ChannelErrorCode,
      message: string,
      failure?: ChannelError['failure'],
    ): Promise<number> => {
      const request = async (): Promise<never> => Promise.reject(new ChannelError(code, message, 'maybe', { failure }));
      const connector = { connect: () => ({ closed: false, request, close() {} }) };
      const attempts = new Attempts({ addresses: [address], transport: 'grpc' }, connector);
      await expect(attempts.connect(address).request(new Uint8Array())).rejects.toThrow(message);
      await attempts.explain('');
      return connections;
    };
    for (const [code, message] of errors) expect([code, await connectionsAfter(code, message)]).toEqual([code, 0]);
    await connectionsAfter('RAFT_CHANNEL_LOST', 'any text', 'otherTransport');
    await vi.waitFor(() => expect(connections).toBeGreaterThan(0));
  });

  it('reports the transport of the only running server', async ({ expect }) => {
    const port = await freeBasePort();
    const addresses = [`127.0.0.1:${port}`, `127.0.0.1:${port + 1}`] as const;
    const onCall = (call: Call): void => call.respond(encodeError(new RaftError('RAFT_UNAUTHENTICATED', 'no token')));
    const server = grpcTransport({ nodeId: '1', clusterId: 'raft', listen: addresses[1], onCall });
    await server.start();
    closing.push(async () => server.close());
    // Protocol detection times out after one second, which a busy machine may exceed, so poll.
    const explain = async (): Promise<string> => {
      const attempts = new Attempts({ addresses, transport: 'tcp' }, tcpConnector());
      for (const channel of addresses.map((address) => attempts.connect(address))) {
        await expect(channel.request(new Uint8Array(1))).rejects.toThrow('cannot reach');
        channel.close();
      }
      await attempts.checked();
      return attempts.explain('');
    };
    await expect
      .poll(explain)
      .toBe(
        `no server is reachable over tcp: ${addresses[0]} (connection refused), ${addresses[1]} uses grpc; add --transport grpc`,
      );
  });

  it('detects a server that uses the other transport without waiting for the timeout', async () => {
    const basePort = await freeBasePort();
    for (const [at, transport] of (['grpc', 'tcp'] as const).entries()) {
      const other = transport === 'grpc' ? 'tcp' : 'grpc';
      const servers = new ServerCluster({
        transport,
        storage: 'inmemory',
        directory: '',
        basePort: basePort + at,
        size: 1,
      });
      closing.push(async () => servers.killAll());
      servers.startAll();
      await servers.leader();
      const [address = ''] = servers.addresses;
      // A timeout would be reported with a different message.
      const stderr = `raft-client: ${address} uses ${transport}, not ${other}: add --transport ${transport}\n`;
      for (const command of ['set k v', 'status', 'snapshot']) {
        const args = [...command.split(' '), '--peers', address, '--transport', other];
        expect(await client(...args)).toEqual({ code: 1, stdout: '', stderr });
      }
      // Without --peers, discovery finds the server on either transport and skips unresponsive addresses.
      const recorded: Candidate = { name: 'cluster.json', addresses: [`127.0.0.1:${basePort + 5}`], transport: 'grpc' };
      const candidate: Candidate = {
        name: 'here',
        addresses: [`127.0.0.1:${basePort + 6}`, address],
        transport: other,
      };
      const notes: string[] = [];
      const search = { timeoutMs: 60_000, note: (text: string) => void notes.push(text) };
      const found = await findCluster({ ...search, candidates: [recorded, candidate], transport: undefined });
      expect(found).toMatchObject({ addresses: candidate.addresses, transport });
      const twice = { ...search, candidates: [candidate, { ...candidate, name: 'there' }], transport };
      expect(await findCluster(twice)).toMatchObject({ name: 'here' });
      expect(notes).toEqual([
        `using the cluster at here (${transport}); the cluster in cluster.json is not responding`,
        `using the cluster at here (${transport}); another is running at there: choose one with --peers`,
      ]);
      await expect(findCluster({ ...search, timeoutMs: 1, candidates: [candidate], transport: other })).rejects.toThrow(
        `no cluster found on this machine over ${other}; the cluster at here uses ${transport}: add --transport ${transport}`,
      );
    }
  });
});

it.each([
  [50, /^the disk is slow$/],
  [2500, /^no server is reachable/],
])('explains a timeout after a server that had responded was silent for %i ms', async (timeoutMs, explanation) => {
  const request = vi
    .fn<Channel['request']>()
    .mockResolvedValueOnce(new Uint8Array())
    .mockRejectedValue(new ChannelError('RAFT_TIMEOUT', 'no response', 'maybe'));
  const connector: Connector = { connect: () => ({ closed: false, close() {}, request }) };
  const attempts = new Attempts({ addresses: ['a'], transport: 'tcp', tls: undefined }, connector);
  const channel = attempts.connect('a');
  await channel.request(new Uint8Array());
  await expect(channel.request(new Uint8Array(), { timeoutMs })).rejects.toThrow('no response');
  expect(await attempts.explain('the disk is slow')).toMatch(explanation);
});
