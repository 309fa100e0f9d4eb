import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { run, start } from '../../../tests/process/support/programs.js';
import { close, listen, lockIsTaken, lockUsualPorts } from '../../../tests/support/usual-ports.js';

// The commands of the manual as they stand there. They need fixed ports.
const manualPorts = { grpc: [50_051, 50_052, 50_053], tcp: [8001, 8002, 8003] };
/** Where the client looks as well: a cluster of somebody else there would be found, and written to. */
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

/** The words of a command line as a shell makes them; only double quotes are special. */
function words(line: string): string[] {
  return [...line.matchAll(/(?:[^\s"]|"[^"]*")+/g)].map(([word]) => word.replaceAll('"', ''));
}

const servers = {
  grpc: '--id N --peers "1=127.0.0.1:50051,2=127.0.0.1:50052,3=127.0.0.1:50053" --transport grpc --storage inmemory',
  tcp: '--id N --peers "1=127.0.0.1:8001,2=127.0.0.1:8002,3=127.0.0.1:8003" --transport tcp --storage inmemory',
};

describe('the commands of the manual, letter by letter', () => {
  it.for([
    ['grpc', ''],
    ['tcp', ' --transport tcp'],
  ] as const)(
    'three servers over %s, and a client that is not told where they are',
    async ([transport, flag], context) => {
      if (unlock === undefined) context.skip(lockIsTaken);
      if (taken !== undefined) context.skip(`port ${taken} is taken, which the manual or raft-cluster uses`);
      // Whatever happens to this test, they end with it.
      const env = { RAFT_STOP_ON_STDIN_END: 'true' };
      const running = ['1', '2', '3'].map((id) => start('server', words(servers[transport].replace('N', id)), { env }));
      try {
        const patient = { cwd: directory, env: { RAFT_TIMEOUT: '20000' } };
        const set = await run('client', words(`--op set --key mykey --value "hello raft"${flag}`), patient);
        expect(set).toEqual({ code: 0, stdout: 'ok\n', stderr: '' });
        const get = await run('client', words(`--op get --key mykey${flag}`), patient);
        expect(get).toEqual({ code: 0, stdout: 'hello raft\n', stderr: '' });
      } finally {
        for (const server of running) server.kill('SIGKILL');
        await Promise.all(running.map(async ({ ended }) => ended));
      }
    },
  );
});
