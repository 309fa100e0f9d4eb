import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { KvClient } from '@raft/kv';
import { parseAddress } from '@raft/net/internal';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { makeAuthority } from '../../support/certificates.js';
import { stopAfterTest } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { launch, start } from '../support/programs.js';
import type { RunningProgram } from '../support/programs.js';

const kinds = {
  tcp: { transport: tcpTransport, connector: tcpConnector },
  grpc: { transport: grpcTransport, connector: grpcConnector },
};
type Kind = keyof typeof kinds;

const openFiles = 256;
const built = (path: string): URL => new URL(`../../../${path}`, import.meta.url);
const serverMain = fileURLToPath(built('apps/server/dist/main.js'));

let directory: string;
beforeEach(({ skip }) => {
  if (process.platform === 'win32') skip('needs a shell with ulimit');
  directory = mkdtempSync(join(tmpdir(), 'raft-environment-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
});

function runLimited(args: readonly string[]): RunningProgram {
  const shell = ['-c', `ulimit -n ${openFiles}; exec "$@"`, 'sh', process.execPath];
  return stopAfterTest(launch('/bin/sh', [...shell, ...args], {}));
}

function script(text: string): string {
  const path = join(directory, 'script.mjs');
  writeFileSync(path, text);
  return path;
}

async function freeAddresses(count: number): Promise<string[]> {
  const base = await freeBasePort();
  return Array.from({ length: count }, (_, index) => `127.0.0.1:${base + 1 + index}`);
}

/** Opens more connections than the server has descriptors, and sends nothing on them. */
async function openSilent(address: string): Promise<void> {
  for (let count = 0; count < openFiles; count++) {
    const socket = connect(parseAddress(address)).on('error', () => {});
    onTestFinished(() => void socket.destroy());
    await once(socket.resume(), 'connect');
  }
}

/** Connects clients until one is rejected. Returns their number and the reason. */
async function fill(kind: Kind, address: string, options = {}): Promise<{ clients: number; reason: string }> {
  for (let clients = 0; clients < openFiles; clients++) {
    const channel = kinds[kind].connector(options).connect(address);
    onTestFinished(() => channel.close());
    const reason = await channel.request(new Uint8Array()).then(() => undefined, String);
    // raft-server responds to an empty request with this error, so the client was admitted.
    if (reason !== undefined && !reason.includes('malformed request')) return { clients, reason };
  }
  throw new Error('no client was rejected');
}

describe('with a low open file limit', () => {
  const atLimit = `open file limit of ${openFiles}`;

  test.for([
    ['tcp', 'simplefile'],
    ['grpc', 'level'],
  ] as const)('a full server over %s with %s accepts a peer and keeps writing', async ([kind, storage]) => {
    const [one, two, http] = (await freeAddresses(3)) as [string, string, string];
    const flags = (id: string): string[] =>
      `--id ${id} --peers 1=${one},2=${two} --transport ${kind} --storage ${storage} --idle-timeout 600000`
        .split(' ')
        .concat('--data', join(directory, id));
    const server = runLimited([serverMain, ...flags('1'), '--http', http]);
    await server.says(/starting, on/);
    expect((await fill(kind, one)).reason).toContain(atLimit);
    await openSilent(one);
    await openSilent(http);

    // With two voters, nothing commits unless the peers connect in both directions.
    stopAfterTest(start('server', flags('2')));
    const client = new KvClient({ peers: [two], connector: kinds[kind].connector() });
    onTestFinished(() => client.close());
    // Both storage backends need new files for this much data.
    for (let count = 0; count < 20; count++) await client.set('key', Buffer.alloc(1_000_000), { timeoutMs: 60_000 });
    expect((await fetch(`http://${http}/healthz`)).status).toBe(200);
    expect(server.output()).toMatch(/the open file limit of 256 allows at most \d+ clients/);
    expect(server.output()).not.toMatch(/EMFILE|Too many open files/);
  });

  /** Starts an application with two transports and `held` open files. For each line on stdin it opens 16 more. */
  async function application(kind: Kind, options: object, held = 0) {
    const program = runLimited([
      script(`
        import { closeSync, openSync } from 'node:fs';
        import { ${kind}Transport } from '${built(`packages/transport-${kind}/dist/index.js`).href}';
        const open = (count) => Array.from({ length: count }, () => openSync(process.execPath));
        open(${held});
        const options = { nodeId: '1', clusterId: 'c', listen: '127.0.0.1:0', ...${JSON.stringify(options)} };
        const transports = [1, 2].map(() => ${kind}Transport({ ...options, onCall: (call) => call.respond(call.payload) }));
        for (const transport of transports) await transport.start();
        console.log('listening', ...transports.map(({ address }) => address));
        process.stdin.on('data', () => (open(16).forEach((fd) => closeSync(fd)), console.log('opened files')));
      `),
    ]);
    const [, first, second] = await program.says(/listening (\S+) (\S+)\n/);
    const opensFiles = async (): Promise<void> => {
      program.child.stdin?.write('\n');
      await program.says(/opened files/);
    };
    return { first: first!, second: second!, opensFiles };
  }

  async function acceptsPeer(kind: Kind, address: string, options = {}): Promise<void> {
    const peer = kinds[kind].transport({ nodeId: '2', clusterId: 'c', listen: '127.0.0.1:0', ...options });
    onTestFinished(() => peer.close());
    await peer.start();
    await peer.probe!(address, '1');
  }

  describe.each(['tcp', 'grpc'] as const)('%s', (kind) => {
    test('the transports of a process share its descriptors with its files, also with TLS', async () => {
      const tls = Object.fromEntries(
        Object.entries(makeAuthority('limits').issue('1')).map(([name, pem]) => [name, String(pem)]),
      );
      const { first, second, opensFiles } = await application(kind, { tls, limits: { idleTimeoutMs: 600_000 } }, 60);
      const { clients, reason } = await fill(kind, first, { tls });
      expect(reason).toContain(atLimit);
      expect(clients).toBeGreaterThan(10);
      expect(clients).toBeLessThan(50);
      expect((await fill(kind, second, { tls })).reason).toContain(atLimit);
      await openSilent(first);
      await openSilent(second);
      await acceptsPeer(kind, first, { tls });
      await opensFiles();
    });

    test('an idle client of one transport is evicted for a new client of another', async () => {
      const { first, second, opensFiles } = await application(kind, { limits: { idleTimeoutMs: 1 } });
      const ask = async (address: string): Promise<unknown> => {
        const channel = kinds[kind].connector().connect(address);
        onTestFinished(() => channel.close());
        return channel.request(new Uint8Array());
      };
      // Over gRPC a connection counts as idle only after the next periodic check.
      for (const address of [first, second]) {
        for (let count = 0; count < openFiles / 2; count++) await vi.waitFor(() => ask(address));
      }
      await opensFiles();
    });
  });

  test('unary gRPC callers that keep their connections do not lock out peers', async () => {
    const { first, opensFiles } = await application('grpc', { limits: { idleTimeoutMs: 600_000 } });
    for (let count = 0; count < openFiles; count++) {
      const session = connectHttp2(`http://${first}`).on('error', () => {});
      onTestFinished(() => session.destroy());
      const headers = {
        ':method': 'POST',
        ':path': '/grpc.health.v1.Health/Check',
        'content-type': 'application/grpc',
      };
      await once(session.request(headers).end(Buffer.alloc(5)), 'data');
    }
    await acceptsPeer('grpc', first);
    await opensFiles();
  });
});

describe('under node:cluster', () => {
  test.for([
    ['tcp', '--listen'],
    ['grpc', '--listen'],
    ['tcp', '--http'],
  ] as const)('a second worker over %s cannot share the port of %s', async ([kind, flag]) => {
    const [shared, ...own] = await freeAddresses(3);
    const flags = own.map((address) => {
      const ports = flag === '--http' ? `1=${address} --http ${shared}` : `1=${shared}`;
      return `--id 1 --storage inmemory --transport ${kind} --stop-on-stdin-end --peers ${ports}`.split(' ');
    });
    // Each worker exits when its stdin closes, so none outlives the primary.
    const primary = script(`
      import cluster from 'node:cluster';
      for (const args of ${JSON.stringify(flags)}) {
        cluster.setupPrimary({ exec: ${JSON.stringify(serverMain)}, args, silent: true });
        cluster.fork().process.stderr.pipe(process.stdout);
      }
    `);
    const program = stopAfterTest(launch(process.execPath, [primary], {}));
    await program.says(new RegExp(`${flag} ${shared} is already in use`));
    await program.says(/up, on/);
  });
});
