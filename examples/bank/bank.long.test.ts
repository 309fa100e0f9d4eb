import { expect, test } from 'vitest';
import { run } from '../../tests/process/support/programs.js';
import { prepareExample } from '../../tests/support/examples.js';

const waitMs = 60_000;

test('a custom state machine is operated with raft-client and the monitor', { timeout: 300_000 }, async () => {
  const example = await prepareExample('bank/server.ts');
  const addressOf = (id: string) => `127.0.0.1:${example.port + Number(id)}`;
  const get = (id: string, path: string) => fetch(`http://127.0.0.1:${example.port + 100 + Number(id)}${path}`);
  const statusOf = async (id: string) => (await (await get(id, '/status')).json()) as Record<string, unknown>;
  const env = { RAFT_PEERS: ['1', '2', '3'].map(addressOf).join(), RAFT_TRANSPORT: 'tcp', RAFT_TIMEOUT: `${waitMs}` };
  const cli = (...args: string[]) => run('client', args, { env });
  const succeeds = async (...args: string[]) => {
    const outcome = await cli(...args);
    if (outcome.code !== 0) throw new Error(`raft-client ${args.join(' ')} failed: ${JSON.stringify(outcome)}`);
    return outcome.stdout;
  };
  const servers = new Map<string, ReturnType<typeof example.start>>();
  const startServer = async (id: string, variables = {}) => {
    const server = example.launch('server', [id], variables);
    servers.set(id, server);
    await server.says(/is ready/, waitMs);
  };
  const kill = async (id: string) => {
    servers.get(id)!.kill('SIGKILL');
    await servers.get(id)!.ended;
  };
  await Promise.all(['1', '2', '3'].map((id) => startServer(id)));

  // The client is paused while the test looks for the leader, so that it cannot finish first.
  const client = example.launch('client', ['deposit', '200']);
  await client.says(/^20$/m, waitMs);
  client.kill('SIGSTOP');
  await expect.poll(async () => (await statusOf('1'))['leaderId'], { timeout: waitMs }).toBeTruthy();
  const leader = (await statusOf('1'))['leaderId'] as string;
  expect(client.output()).not.toContain('balance');
  client.kill('SIGCONT');
  await kill(leader);
  const { code, stdout } = await client.ended;
  expect(code).toBe(0);
  expect(stdout).toBe(`${Array.from({ length: 200 }, (_, done) => done + 1).join('\n')}\nbalance: 200\n`);
  await startServer(leader);

  // A membership change fails if its leader is deposed, which a stalled machine must not cause.
  await expect.poll(async () => (await get(leader, '/readyz')).status, { timeout: waitMs }).toBe(200);
  await succeeds('configure', '--all', 'election-timeout=20000-30000');
  expect(await succeeds('status')).toMatch(/leader/);
  await startServer('4');
  await succeeds('members', 'add', `4=${addressOf('4')}`);
  await startServer('5', { INTEREST_PERCENT: '5' });
  await succeeds('members', 'replace', '3', `5=${addressOf('5')}`);
  await kill('3');
  expect(JSON.parse(await succeeds('members', 'list', '--output', 'json'))).toMatchObject({
    membership: { voters: ['1', '2', '4', '5'] },
  });
  await succeeds('snapshot', '1');

  expect(await (await get('4', '/')).text()).toMatch(/<html/i);
  expect((await get('4', '/healthz')).status).toBe(200);
  expect(await (await get('4', '/metrics')).text()).toMatch(/^raft_applied_index\S* \d{16}$/m);

  await succeeds('check');
  // The transfer fails harmlessly if node 5 already leads.
  await cli('transfer-leader', '5');
  expect(await example.launch('client', ['interest']).ended).toMatchObject({ code: 0, stdout: 'balance: 210\n' });
  await succeeds('check');
});
