import { expect, it } from 'vitest';
import { launch } from '../process/support/programs.js';
import { stopAfterTest, temporaryDirectory } from '../support/cleanup.js';
import { freeBasePort } from '../support/ports.js';
import { blocksOf } from './documents.js';
import { installFromBuild } from './install.js';

it('the getting-started application keeps its sessions, its job and its dashboard through a crash', async () => {
  const cwd = temporaryDirectory();
  await installFromBuild(cwd, ['express', 'express-session']);
  const { text: printed } = blocksOf('docs/coordination/getting-started.md').find(({ text }) =>
    text.includes('joinCluster'),
  )!;
  expect(printed).toContain('env.PORT ?? 3000');
  const code = printed.replace('env.PORT ?? 3000', "env.PORT, '127.0.0.1'");
  const port = await freeBasePort();
  const address = (offset: number) => `127.0.0.1:${port + offset}`;
  const get = (offset: number, cookie = '') => fetch(`http://${address(offset)}`, { headers: { cookie } });
  const [first, ...others] = [1, 2, 3].map((n) => {
    const env = {
      SECRET: 'example',
      CLUSTER_TOKEN: 'a-cluster-token-for-tests',
      RAFT_TOKEN: 'a-client-token-for-tests',
      DISCOVER: [1, 2, 3].map(address).join(),
      LISTEN: address(n),
      PORT: `${port + 100 + n}`,
      DASHBOARD_PORT: `${port + 105 + n}`,
      DATA_DIR: `data/${n}`,
    };
    return stopAfterTest(launch(process.execPath, ['--input-type=module', '-e', code], { cwd, env }));
  });
  for (const n of [1, 2, 3])
    await expect.poll(async () => (await fetch(`http://${address(100 + n)}/ready`)).ok).toBe(true);

  const response = await get(101);
  expect(await response.text()).toBe('visit 1\n');
  first!.kill('SIGKILL');
  await first!.ended;
  expect(await (await get(102, response.headers.getSetCookie()[0])).text()).toBe('visit 2\n');
  await Promise.any(others.map((instance) => instance.says(/sending report/)));
  expect(await (await get(107)).text()).toContain('<title>');

  for (const instance of others) instance.kill('SIGTERM');
  expect(await Promise.all(others.map(({ ended }) => ended))).toMatchObject([{ code: 0 }, { code: 0 }]);
});
