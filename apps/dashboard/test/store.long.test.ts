import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connectCluster } from '@raft/embedded';
import { expect, it, onTestFinished } from 'vitest';
import { start } from '../../../tests/process/support/programs.js';
import { cronRecord } from '../../../tests/support/cron-records.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { formatIndex } from '../src/live/units.js';
import { accessibilityViolations, openBrowser } from './browser.js';

it('shows the holder of a stuck lock, the error of a failed run, and a lost quorum', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'raft-store-page-'));
  const basePort = await freeBasePort();
  const flags = ['--base-port', String(basePort), '--transport', 'tcp', '--http-show-names'];
  const program = start('cluster', flags, { cwd });
  const browser = await openBrowser();
  const { page, problems } = browser;
  const connect = async (owner: string) =>
    connectCluster({ peers: [`127.0.0.1:${basePort}`], owner, timeoutMs: 60_000, closeGraceMs: 0 });
  const [first, second] = [await connect('web-1:4242'), await connect('web-2:77')];
  const [holder, waiter] = [first.kv, second.kv];
  onTestFinished(async () => {
    await Promise.all([first.close(), second.close()]);
    await browser.close();
    program.kill('SIGTERM');
    await program.ended;
    rmSync(cwd, { recursive: true, force: true });
  });
  const [, address = ''] = await program.says(/look: (http:\S+)/);

  const name = '<img src=x onerror=alert(1)>';
  const lock = await holder.lock(name);
  const waiting = [1, 2].map(async () => waiter.withLock(name, () => {}));
  const job = second.cron('report', '* * * * * *', () => Promise.reject(new Error('<img src=x> is down')), {
    retries: 0,
    onError() {},
  });
  await waiter.set('__cron/cleanup', cronRecord(['completed', 'interrupted', 'failed', 'completed'], -300_000));

  const health = page.getByRole('status', { name: 'Cluster health' });
  const row = (text: string) => page.getByRole('row').filter({ hasText: text });
  // A node's own page, and then raft-cluster's page.
  for (const url of [`http://127.0.0.1:${basePort + 101}/`, address]) {
    await page.goto(url);
    await health.getByText(`2 waiting for lock ${name}, held by web-1:4242.`).waitFor();
    await health.getByText('The last run of job report failed.').waitFor();
    expect(await health.innerText()).toContain('Job cleanup is overdue.');
    expect(await health.innerText()).not.toContain('healthy');
    expect(await row(name).innerText()).toMatch(
      new RegExp(`web-1:4242\\s+lease ${formatIndex(lock.token)}\\s+\\d+\\ss\\s+2$`),
    );
    await row('report')
      .getByRole('img', { name: /^failed, .* ago · web-2:77/ })
      .first()
      .waitFor();
    expect(await row('cleanup').innerText()).toMatch(/completed, .* ago\s+web-2:77.*\s+overdue by 5\smin\s+✓!✕✓/);
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.locator('.store').innerText()).toMatch(/\d\s+keys.*of .*iB memory/s);
    expect(await row('report').innerText()).toContain('* * * * * *');
  }

  const colorOf = async (selector: string): Promise<string> =>
    page
      .locator(selector)
      .last()
      .evaluate((element) => getComputedStyle(element).getPropertyValue('--term'));
  expect(await colorOf('.legend .entry')).toBe(await colorOf('.bar .entry'));
  expect(await page.locator('.flows').innerText()).toMatch(/>\sforwarded\swrites/);
  for (const [width, theme] of [
    [1400, 'Dark'],
    [390, 'Light'],
  ] as const) {
    await page.setViewportSize({ width, height: 844 });
    await page.getByRole('button', { name: theme }).click();
    await expect.poll(async () => page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(width);
    await page.evaluate('scrollTo(0, 0)');
    const error = (await page.getByText('Error: <img src=x> is down').boundingBox())!;
    expect(error.y + error.height, 'the error is on the first screen of a small phone').toBeLessThan(667);
    expect(await accessibilityViolations(page)).toEqual([]);
  }

  await Promise.all([lock.release(), job.stop()]);
  await Promise.all([...waiting, waiter.deletePrefix('__cron/')]);
  await health.getByText('All 3 nodes are healthy.').waitFor();
  const dot = async () => page.locator('.pulse').evaluate((element) => getComputedStyle(element).backgroundColor);
  const green = await dot();
  await Promise.all([first.close(), second.close()]);
  for (const id of [1, 2])
    await fetch(new URL(`node?id=${id}&action=kill`, address), {
      method: 'POST',
      headers: { origin: new URL(address).origin },
    });
  await health.getByText('without a quorum').waitFor();
  expect(await dot()).not.toBe(green);
  expect(problems).toEqual([]);
}, 60_000);
