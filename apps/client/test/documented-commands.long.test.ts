import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { run, start } from '../../../tests/process/support/programs.js';
import { close, listen, lockIsTaken, lockUsualPorts } from '../../../tests/support/usual-ports.js';

// Runs the documented commands verbatim, which requires fixed ports.
const manualPorts = { grpc: [50_051, 50_052, 50_053], tcp: [8001, 8002, 8003] };
/** The client also probes these ports, and would write to an unrelated cluster that is running there. */
const clusterPorts = [7601, 7602, 7603];

let unlock: (() => Promise<void>) | undefined;
let directory: string;
let taken: number | undefined;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-manual-'));
  unlock = await lockUsualPorts();
  for (const port of [...clusterPorts, ...manualPorts.grpc, ...manualPorts.tcp]) {
    const server = await listen(port);
    if (server === undefined) taken ??= port;
    else await close(server);
  }
});
afterAll(async () => {
  await unlock?.();
  await rm(directory, { recursive: true, force: true });
});

/** Splits a command line into words like a shell. Only double quotes are special. */
function words(line: string): string[] {
  return [...line.matchAll(/(?:[^\s"]|"[^"]*")+/g)].map(([word]) => word.replaceAll('"', ''));
}

const servers = {
  grpc: '--id N --peers "1=127.0.0.1:50051,2=127.0.0.1:50052,3=127.0.0.1:50053" --transport grpc --storage inmemory',
  tcp: '--id N --peers "1=127.0.0.1:8001,2=127.0.0.1:8002,3=127.0.0.1:8003" --transport tcp --storage inmemory',
};

describe('the documented commands, verbatim', () => {
  it.for([
    ['grpc', ''],
    ['tcp', ' --transport tcp'],
  ] as const)(
    'start three servers over %s, which the client finds without --peers',
    async ([transport, flag], context) => {
      if (unlock === undefined) context.skip(lockIsTaken);
      if (taken !== undefined)
        context.skip(`port ${taken} is in use, but the documented commands or raft-cluster need it`);
      // Make sure that the servers exit with this test, however it ends.
      const env = { RAFT_STOP_ON_STDIN_END: 'true' };
      const running = ['1', '2', '3'].map((id) => start('server', words(servers[transport].replace('N', id)), { env }));
      try {
        const options = { cwd: directory, env: { RAFT_TIMEOUT: '20000' } };
        const set = await run('client', words(`--op set --key mykey --value "hello raft"${flag}`), options);
        expect(set).toEqual({ code: 0, stdout: 'ok\n', stderr: '' });
        const get = await run('client', words(`--op get --key mykey${flag}`), options);
        expect(get).toEqual({ code: 0, stdout: 'hello raft\n', stderr: '' });
      } finally {
        for (const server of running) server.kill('SIGKILL');
        await Promise.all(running.map(async ({ ended }) => ended));
      }
    },
  );
});
