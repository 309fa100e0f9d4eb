// The dashboard must not state what it does not know, or what is false.
import { defineTables, table } from '@raft/core';
import { joinCluster } from '@raft/embedded';
import { monitor } from '@raft/monitor';
import type { Page } from 'playwright-core';
import { describe, expect, it, onTestFinished } from 'vitest';
import { run, start } from '../../../tests/process/support/programs.js';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { openBrowser } from './browser.js';
import { serveMounted } from './serve.js';

async function visit(url: string): Promise<Page> {
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  await browser.page.goto(url);
  return browser.page;
}

async function startApplication() {
  const stateMachine = defineTables({
    version: 1,
    tables: { users: table<{ city: string }>().index('byCity', ({ city }) => [city]) },
    commands: {
      add(db, id: string, blockMs: number) {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, blockMs);
        db.users.set(id, { city: 'Paris' });
      },
    },
    queries: {},
  });
  const electionTimeoutMs = { min: 2000, max: 4000 };
  const cluster = await joinCluster({ ephemeral: true, stateMachine, electionTimeoutMs, logger() {} });
  onTestFinished(() => cluster.close());
  const add = (id: string, blockMs = 0) => cluster.app.propose(['add', id, blockMs], { timeoutMs: 60_000 });
  const tokens = (token: string) => (token === 'admin' ? ({ name: token, role: token } as const) : undefined);
  const page = await visit(await serveMounted(monitor(cluster, { showRows: true, tokens })));
  await page.context().setHTTPCredentials({ username: '', password: 'admin' });
  await page.locator('input[name=token]').fill('admin');
  await page.keyboard.press('Enter');
  return { add, page };
}

describe('the dashboard', () => {
  it('does not blame the disk for slow commands, and says whose calls it counts', async () => {
    const { add, page } = await startApplication();
    await page.getByText('The node is healthy.').waitFor();
    for (let call = 0; call < 10; call++) await add(`u${call}`, 170);
    await page.getByRole('row', { name: /^add command 10 / }).waitFor();
    const banner = await page.locator('.health').innerText();
    expect.soft(banner).toMatch(/^Log writes on node \S+ take [\d,]+ ms, including event-loop lag\.$/);
    expect(await page.locator('.costs .hint').innerText()).toContain('Each member counts only its own queries.');
    // The banner clears without another write.
    await page.getByText('The node is healthy.').waitFor();
  });

  it('explains an index search that finds no rows', async () => {
    const { add, page } = await startApplication();
    await add('ada');
    await page.getByRole('link', { name: 'Browse the rows' }).click();
    await page.getByRole('link', { name: 'users' }).click();
    await page.getByLabel('Match').fill('par');
    await page.getByRole('button', { name: 'Search' }).click();
    const text = await page.getByText('No rows.').innerText();
    expect(text).toContain('exact value');
  });

  it('does not say that a committed entry could be overwritten', async () => {
    const file = new URL('../dist/index.html', import.meta.url).href;
    const page = await visit(`${file}#lesson=lost-entries&n=86&do=73:crash+2`);
    const text = await page.locator('.explanation .present').innerText();
    expect(text).toMatch(/records that node \d has persisted the log up to index 4/);
  });

  it('describes nodes without a disk, and keeps the logs visible next to an empty one', async () => {
    const basePort = await freeBasePort();
    const flags = ['--base-port', String(basePort), '--transport', 'tcp', '--storage', 'inmemory'];
    const program = start('cluster', flags, { cwd: temporaryDirectory() });
    onTestFinished(async () => {
      program.kill('SIGTERM');
      await program.ended;
    });
    const [, address = ''] = await program.says(/look: (http:\S+)/);
    const page = await visit(address);
    const press = async (id: string, action: string): Promise<void> => {
      const node = page.getByRole('button', { name: new RegExp(`^Node ${id} `) });
      if ((await node.getAttribute('aria-pressed')) !== 'true') await node.click();
      await page.getByRole('button', { name: action, exact: true }).click();
    };
    const news = (text: RegExp): Promise<string> => page.getByText(text).first().innerText();
    await page.getByText('All 3 nodes are healthy.').waitFor();

    await page.getByLabel('Write load').selectOption('500 per second');
    const place = ['--peers', `127.0.0.1:${basePort}`, '--transport', 'tcp'];
    const configure = async (...settings: string[]): Promise<void> =>
      expect(await run('client', ['configure', '--all', ...settings, ...place])).toMatchObject({ code: 0 });
    await configure('snapshot-threshold=20', 'retained-entries=0');
    await news(/Node 1 (now has|loaded) a snapshot at index/);
    await configure('snapshot-threshold=100000');
    const widths = async (): Promise<number> => {
      const entries = page.getByRole('img', { name: 'Log of 1:' }).locator('.entry');
      return entries.evaluateAll((all) => all.reduce((sum, entry) => sum + entry.clientWidth, 0));
    };
    await expect.poll(widths).toBeGreaterThan(300);
    await page.getByLabel('Write load').selectOption('none');
    expect.soft(await page.getByText('loaded a snapshot').count()).toBe(0);

    // Without a quorum, nothing is replicated to the restarted node.
    await press('3', 'Kill');
    expect.soft(await news(/Node 3 exited/)).toContain('Its data was only in memory, and is lost.');
    for (const id of ['1', '2']) await press(id, 'Pause');
    await press('3', 'Restart');
    expect.soft(await news(/Node 3 restarted/)).toContain('restarted without its data');
    const empty = page.getByRole('img', { name: /^Log of 3: .*committed up to 0$/ });
    expect.soft(await empty.getAttribute('title')).toBe('Log of 3: no entries; committed up to 0');
    expect(await widths()).toBeGreaterThan(100);
  });
});
