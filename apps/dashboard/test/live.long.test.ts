import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { run, start } from '../../../tests/process/support/programs.js';
import type { RunningProgram } from '../../../tests/process/support/programs.js';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { formatIndex } from '../src/live/units.js';
import { openBrowser, accessibilityViolations } from './browser.js';
import type { Browser } from './browser.js';

describe('the live cluster page', () => {
  let cwd: string;
  let program: RunningProgram;
  let browser: Browser;

  beforeAll(async () => void (browser = await openBrowser()));
  afterAll(async () => browser.close());
  beforeEach(() => void (cwd = temporaryDirectory()));
  afterEach(async () => {
    program.kill('SIGTERM');
    await program.ended;
  });

  const node = (name: string | RegExp) => browser.page.getByRole('button', { name });
  const says = async (text: string | RegExp): Promise<void> => browser.page.getByText(text).first().waitFor();

  it('shows a failover, and shows uncommitted entries being discarded when a partition heals', async () => {
    const { page, problems } = browser;
    const basePort = await freeBasePort();
    const flags = ['--base-port', String(basePort), '--transport', 'tcp'];
    program = start('cluster', flags, { cwd });
    const [, address = ''] = await program.says(/look: (http:\S+)/);
    await page.goto(address);
    const press = async (id: string, action: string): Promise<void> => {
      const chosen = node(new RegExp(`^Node ${id} `));
      if ((await chosen.getAttribute('aria-pressed')) !== 'true') await chosen.click();
      await node(action).click();
    };
    const leader = async (): Promise<string> => {
      const name = await node(/^Node \d leader/).getAttribute('aria-label');
      return /\d/.exec(name ?? '')?.[0] ?? '';
    };
    const log = async (id: string): Promise<number[]> => {
      const text = await page.getByRole('img', { name: `Log of ${id}:` }).getAttribute('aria-label');
      return (text ?? '').replaceAll(',', '').match(/\d+/g)?.slice(2, 4).map(Number) ?? [];
    };
    const setElectionTimeout = async (span: string): Promise<void> => {
      const place = ['--peers', `127.0.0.1:${basePort}`, '--transport', 'tcp'];
      const outcome = await run('client', ['configure', '--all', `election-timeout=${span}`, ...place]);
      expect(outcome).toMatchObject({ code: 0 });
    };

    const first = await leader();
    await press(first, 'Kill');
    await node(`Node ${first} down`).waitFor();
    await says(/Node \d was elected leader for term/);
    const second = await leader();
    expect(second).not.toBe(first);
    await says(`${first} is down.`);
    await node(new RegExp(`follower.* voted.* ${second}$`)).waitFor();
    await page
      .getByRole('img', { name: new RegExp(`Log of ${second}:.*(; term \\d+ from entry [\\d,]+){2}`) })
      .waitFor();
    for (const glyph of ['♥', '✓']) await page.locator('.flow', { hasText: glyph }).first().waitFor();

    await press(first, 'Restart');
    await says('All 3 nodes are healthy.');

    // Isolate the leader under load, so that it accepts writes that it cannot commit.
    const [idle = 0] = await log(second);
    await page.getByLabel('Write load').selectOption('20 per second');
    // A long election timeout keeps it the leader until it has accepted such writes, even if a process stalls.
    await setElectionTimeout('5000-6000');
    await expect.poll(async () => (await log(second))[1]).toBeGreaterThan(idle + 15);
    const cut = await leader();
    await press(cut, 'Isolate');
    await says(`Node ${cut} is isolated from its peers.`);
    expect(await page.locator('.link.cut-2').count()).toBe(2);
    const uncommitted = async (): Promise<number> => log(cut).then(([last = 0, committed = 0]) => last - committed);
    // The first one or two entries may have reached the followers before the partition.
    await expect.poll(uncommitted).toBeGreaterThan(3);
    await setElectionTimeout('500-1000');
    await node(`Node ${cut} pre-candidate`).waitFor();
    const next = await leader();
    const [last = 0, committed = 0] = await log(cut);
    expect(last).toBeGreaterThan(committed);
    // The majority commits different entries at the same indexes, and none of them reach the isolated node.
    await expect.poll(async () => (await log(next))[1]).toBeGreaterThan(last);
    expect(await log(cut)).toEqual([last, committed]);
    await page.getByLabel('Write load').selectOption('none');
    await press(cut, 'Reconnect');
    await says(new RegExp(`${cut} discarded entr.* ${formatIndex(last)}: .* never committed`));
    await expect.poll(async () => String(await log(cut)) === String(await log(next))).toBe(true);
    await press(cut, 'Pause');
    await says(`Node ${cut} is paused.`);
    await page.locator('.strip-line.down').waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
    await page.keyboard.press('Enter');
    await says('All 3 nodes are healthy.');

    for (const [width, button] of [
      [1400, 'Dark'],
      [390, '用中文显示'],
    ] as const) {
      await page.setViewportSize({ width, height: 844 });
      await node(button).click();
      expect(await accessibilityViolations(page)).toEqual([]);
      await expect.poll(async () => page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(width);
    }
    await page.getByText('全部 3 个节点状态良好。').waitFor();
    expect(problems).toEqual([]);
  });

  it('prompts for a token if the server requires one, and is read-only on raft-server', async () => {
    const { page } = browser;
    const token = (await run('server', ['token', '--name', 'me', '--role', 'read', '--add-to', 'tokens'], { cwd }))
      .stdout;
    const flags = ['--id', '1', '--peers', '1=here', '--transport', 'inmemory', '--http', '127.0.0.1:0'];
    program = start('server', [...flags, '--auth-tokens', 'tokens'], { cwd });
    const [, address = ''] = await program.says(/"http":"([^"]+)"/);
    await page.goto(`http://${address}/`);
    for (const each of ['wrong', token.trim()]) {
      await page.locator('input[name=token]').fill(each);
      await page.locator('input[name=token]').press('Enter');
    }
    await node(/^(Node|节点) 1 /).waitFor();
    expect(await page.locator('.load').count()).toBe(0);
    await page.getByRole('link', { name: /^(Lessons|课程)/ }).click();
    await page.locator('.lesson').waitFor();
    await page.getByRole('link', { name: /^(Live cluster|实时集群)/ }).click();
    await node(/^(Node|节点) 1 /).waitFor();
    await page.locator('.figures').waitFor();
    for (const path of ['/node?id=1&action=kill', '/node?id=1&action=isolate', '/load?writes=20']) {
      const answers = ['POST', 'GET'].map(
        async (method) => (await fetch(`http://${address}${path}`, { method })).status,
      );
      expect(await Promise.all(answers)).toEqual([405, 404]);
    }
  });
});
