import { defineTables, table } from '@raft/core';
import { joinCluster } from '@raft/embedded';
import { monitor } from '@raft/monitor';
import { expect, it, onTestFinished } from 'vitest';
import { accessibilityViolations, openBrowser } from './browser.js';
import { serveMounted } from './serve.js';

it('browses the rows from the dashboard, under a mount path', async () => {
  const hostile = '<img src=x onerror=alert(1)>\u202e';
  const stateMachine = defineTables({
    version: 1,
    replicate: 'rows',
    tables: {
      users: table<{ city: string; age: number; note?: string }>().index('byCity', ({ city, age }) => [city, age]),
      orders: table<object>(),
    },
    commands: {
      fill(db) {
        for (let n = 0; n < 120; n++) db.users.set(`u${100 + n}`, { city: n % 2 ? 'oslo' : 'paris', age: n });
        db.users.set('gig\ud83c', { city: 'rome', age: 1, note: hostile });
      },
    },
    queries: {},
  });
  const cluster = await joinCluster({
    ephemeral: true,
    stateMachine,
    logger() {},
  });
  onTestFinished(() => cluster.close());
  await cluster.app.propose(['fill'], { timeoutMs: 60_000 });
  const handler = monitor(cluster, {
    showRows: true,
    tokens: (token) => (token === 'read' || token === 'admin' ? { name: token, role: token } : undefined),
  });
  const url = await serveMounted(handler);
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const { page } = browser;
  // This is what a user enters in the browser's password dialog.
  await page.context().setHTTPCredentials({ username: '', password: 'admin' });
  const click = async (role: 'link' | 'button', name: string): Promise<unknown> =>
    Promise.all([page.waitForEvent('load'), page.getByRole(role, { name, exact: true }).click()]);
  const keys = (): Promise<string[]> => page.getByRole('rowheader').allInnerTexts();

  await page.goto(url);
  await page.locator('input[name=token]').fill('read');
  await page.keyboard.press('Enter');
  await click('link', 'Browse the rows');
  const earlierProblems = browser.problems.length;
  await click('link', 'users');
  expect(page.url()).toBe(`${url}/rows?table=users`);
  expect(await page.getByRole('columnheader').allInnerTexts()).toEqual(['key', 'city', 'age', 'note']);
  expect(await page.getByRole('cell').nth(2).innerText()).toBe('"<img src=x onerror=alert(1)>\\u202e"');
  expect(await accessibilityViolations(page)).toEqual([]);
  await click('link', '"gig\\ud83c"');
  expect(JSON.parse(await page.locator('pre').innerText())).toEqual({ city: 'rome', age: 1, note: hostile });

  await page.getByLabel('Match').fill('["oslo"]');
  await click('button', 'Search');
  expect(await keys()).toHaveLength(50);
  await click('link', 'Next page');
  expect(await keys()).toEqual(Array.from({ length: 10 }, (_, n) => `u${201 + 2 * n}`));
  await page.getByLabel('From key').fill('u218');
  await click('button', 'List');
  expect(await keys()).toEqual(['u218', 'u219']);
  await page.getByLabel('Key', { exact: true }).fill('u100');
  await click('button', 'Show');
  expect(JSON.parse(await page.locator('pre').innerText())).toEqual({ city: 'paris', age: 0 });
  expect(browser.problems.slice(earlierProblems)).toEqual([]);

  await click('link', 'Dashboard');
  await page.getByRole('link', { name: 'Browse the rows' }).waitFor();
});
