import { defineTables, startNode, table } from '@raft/core';
import { monitor } from '@raft/monitor';
import { nodeService } from '@raft/service';
import type { Tokens } from '@raft/service';
import { memoryStorage } from '@raft/storage-memory';
import { tcpTransport } from '@raft/transport-tcp';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freeBasePort } from '../../../tests/support/ports.js';
import { startLine } from '../../../tests/process/support/programs.js';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { accessibilityViolations, openBrowser } from './browser.js';
import { serveMounted } from './serve.js';

skipStalls();

const shop = defineTables({
  version: 1,
  tables: { users: table<{ email: string; street: string; note: string }>().index('byEmail', ({ email }) => [email]) },
  commands: {
    register(db) {
      for (let n = 100; n < 220; n++)
        db.users.set(`u${n}`, { email: `u${n}@example.com`, street: `${n} Main Street`, note: 'x'.repeat(200) });
    },
  },
  queries: {},
});

/** Each token is the name of its role. */
const tokens: Tokens = (token) => (token === 'read' || token === 'admin' ? { name: token, role: token } : undefined);

/** Starts three nodes and a browser at phone width. `url` is the dashboard of a follower. */
async function start() {
  const basePort = await freeBasePort();
  const bootstrap = Object.fromEntries([1, 2, 3].map((id) => [id, `127.0.0.1:${basePort + id}`]));
  const common = { bootstrap, transport: tcpTransport, stateMachine: shop, service: nodeService, logger() {} };
  const nodes = await Promise.all(['1', '2', '3'].map((id) => startNode({ id, storage: memoryStorage(), ...common })));
  for (const node of nodes) onTestFinished(() => node.stop());
  await nodes[0]!.propose(['register'], { timeoutMs: 60_000 });
  const leader = nodes.find((node) => node.status().role === 'leader')!;
  const follower = nodes.find((node) => node !== leader)!;
  const serve = (node: typeof leader): Promise<string> => serveMounted(monitor(node, { tokens, showRows: true }));
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const { page } = browser;
  await page.setViewportSize({ width: 360, height: 740 });
  return {
    page,
    bootstrap,
    leader,
    follower,
    serve,
    url: await serve(follower),
    async signIn(token: string) {
      await page.getByLabel('Token').fill(token);
      await page.keyboard.press('Enter');
    },
    click: (role: 'link' | 'button', name: string) =>
      Promise.all([page.waitForEvent('load'), page.getByRole(role, { name, exact: true }).click()]),
    async expectUsable() {
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(360);
      expect(await accessibilityViolations(page)).toEqual([]);
    },
  };
}

describe('on a phone', { timeout: 120_000 }, () => {
  it('explains each invalid token, and then signs in', async () => {
    const { page, url, signIn, expectUsable } = await start();
    await page.goto(url);
    for (const [token, message] of [
      ['令牌', 'non-ASCII'],
      ['read\u200b', 'non-ASCII'],
      ['wrong', 'does not accept it'],
    ] as const) {
      await page.reload();
      await page.getByLabel('Token').waitFor();
      expect(await page.getByRole('alert').count()).toBe(0);
      await signIn(token);
      await page.getByRole('alert').getByText(message).waitFor();
    }
    await Promise.all([page.waitForResponse(/events/), signIn('wrong')]);
    await page.getByRole('alert').getByText('Invalid token').waitFor();
    await expectUsable();
    // The field has kept the focus.
    await page.keyboard.type(' read \n');
    await page.getByText('All 3 nodes are healthy.').waitFor();
    await page.reload();
    await page.getByText('All 3 nodes are healthy.').waitFor();
  });

  it('names the node, and points from a follower to the leader for the costs of commands', async () => {
    const { page, url, signIn, serve, leader, follower, bootstrap, expectUsable } = await start();
    const [leaderId, followerId] = [leader.status().id, follower.status().id];
    const costs = page.locator('.costs');
    await page.goto(url);
    await signIn('read');
    await page.getByRole('heading', { name: `live from node ${followerId}` }).waitFor();
    await costs.getByText(`On node ${followerId},`).waitFor();
    await costs.getByText(`open the dashboard of node ${leaderId}, the member at ${bootstrap[leaderId]}.`).waitFor();
    await expectUsable();
    await page.goto(await serve(leader));
    await signIn('read');
    await costs.getByRole('row', { name: /^register command/ }).waitFor();
    expect(await costs.innerText()).not.toContain('open the dashboard');
  });

  it("asks for an admin token in the browser's dialog, and explains each other answer", async () => {
    const { page, url, click, expectUsable } = await start();
    // A headless browser shows no dialog, so the protocol answers in its place: once with the password, and then with Cancel.
    const passwords: string[] = [];
    const session = await page.context().newCDPSession(page);
    session.on('Fetch.requestPaused', ({ requestId }) => void session.send('Fetch.continueRequest', { requestId }));
    session.on('Fetch.authRequired', ({ requestId }) => {
      const password = passwords.shift();
      void session.send('Fetch.continueWithAuth', {
        requestId,
        authChallengeResponse:
          password === undefined
            ? { response: 'CancelAuth' }
            : { response: 'ProvideCredentials', username: '', password },
      });
    });
    await session.send('Fetch.enable', { handleAuthRequests: true });
    await page.goto(`${url}/rows?table=users`);
    expect(await page.getByRole('alert').innerText()).toBe('reading rows requires a token with the admin role');
    for (const [password, message] of [
      ['令牌', 'invalid token'],
      ['read', 'this token has the read role'],
    ] as const) {
      passwords.push(password);
      await click('link', 'Sign in');
      expect(await page.getByRole('alert').innerText()).toContain(message);
    }
    await expectUsable();
    passwords.push('admin');
    await click('link', 'Sign in');
    await click('link', 'u100');
    expect(await page.locator('pre').innerText()).toContain('u100@example.com');
    await expectUsable();
  });

  it('searches for a plain value, pages in both directions, and prints a command that works', async () => {
    const { page, url, click, expectUsable } = await start();
    const keys = (): Promise<string[]> => page.getByRole('rowheader').allInnerTexts();
    await page.context().setHTTPCredentials({ username: '', password: 'admin' });
    await page.goto(`${url}/rows?table=users`);
    await click('link', 'Next page');
    const second = await keys();
    await expectUsable();
    await click('link', 'Next page');
    await click('link', 'Previous page');
    expect([second[0], await keys()]).toEqual(['u150', second]);

    await page.getByLabel('Match').fill('u117@example.com');
    await click('button', 'Search');
    expect(await keys()).toEqual(['u117']);
    await expectUsable();
    const { code, stdout } = await startLine(await page.locator('footer code').first().innerText()).ended;
    expect([code, stdout.trim().split('\n').length]).toEqual([0, 121]);
  });
});
