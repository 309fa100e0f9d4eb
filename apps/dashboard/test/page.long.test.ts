import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { simulate } from '@raft/testkit';
import { simulateCore } from '@raft/testkit/internal';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { mutants } from '../../../scripts/mutants-list.mjs';
import { makePage } from '../scripts/page.mjs';
import { openBrowser, accessibilityViolations } from './browser.js';
import type { Browser } from './browser.js';

const here = join(import.meta.dirname, '..');
const file = join(here, 'dist/index.html');

it('is under 150 kB gzipped and loads no external resources', () => {
  const page = readFileSync(file);
  expect(gzipSync(page).length).toBeLessThan(150_000);
  expect(page.toString()).not.toMatch(/<(script|link|img)[^>]*(src|href)="(?!data:)/);
});

describe('the page, opened from a file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'raft-broken-page-'));
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    browser = await openBrowser();
    ({ page } = browser);
  });

  afterAll(async () => {
    await browser.close();
    rmSync(folder, { recursive: true, force: true });
  });

  async function visit(hash: string, path = file): Promise<void> {
    await page.goto('about:blank');
    await page.goto(pathToFileURL(path).href + hash);
  }

  const press = async (name: string | RegExp): Promise<void> => page.getByRole('button', { name }).first().click();
  const frame = async (): Promise<string> => page.locator('footer output').innerText();

  it('plays a scenario to the end with the same event log as the CLI', async () => {
    await visit('#s=commit-figure-8');
    const printed = execFileSync(process.execPath, ['scripts/scenario.mjs', 'commit-figure-8'], {
      cwd: join(here, '../..'),
      encoding: 'utf8',
    });
    await page.locator('footer input').press('End');
    await page.getByText('Full event log').click();
    const lines = await page.locator('.journal pre').innerText();
    expect(printed.trimEnd().endsWith(`\n\n${lines.trimEnd()}`)).toBe(true);
    expect(lines.split('\n').length).toBeGreaterThan(40);
  });

  it('still shows a wrong answer as wrong after a reload', async () => {
    await visit('#lesson=election');
    await page.locator('footer input').press('End');
    await page.locator('.answers button').first().click();
    const verdict = page.getByRole('heading', { name: 'Not quite.' });
    await verdict.waitFor();
    await expect.poll(() => page.url()).toMatch(/&a=0$/);
    const asked = page.url();
    await page.keyboard.press('ArrowRight');
    await expect.poll(() => page.url()).not.toBe(asked);
    const before = await frame();
    await page.reload();
    await expect.poll(frame).toBe(before);
    await page.keyboard.press('ArrowLeft');
    await verdict.waitFor();
  });

  it('plays a core seed with the same log as in Node.js', async () => {
    await visit('#seed=5&nodes=3&n=99999');
    await page.getByText('all checks passed').waitFor();
    await page.getByText('Full event log').click();
    const lines = (await page.locator('.journal pre').innerText()).trimEnd().split('\n');
    const printed = simulateCore({ seed: 5, nodes: 3, log: true }).log;
    expect(lines.length).toBeGreaterThan(500);
    expect(lines).toEqual(printed.slice(0, lines.length));
  });

  it('plays a whole-node seed with the same log as in Node.js', async () => {
    // Restoring a snapshot depends on event-loop ordering, so find a seed that does.
    let seed = 1;
    while (seed < 20 && (await simulate({ seed })).counts.snapshotsInstalled === 0) seed++;
    const { counts, log } = await simulate({ seed, log: true });
    expect(counts.snapshotsInstalled).toBeGreaterThan(0);
    await visit(`#simulate=${seed}&n=99999`);
    await page.getByText('all checks passed').waitFor();
    await page.getByText('Full event log').click();
    const lines = (await page.locator('.journal pre').innerText()).trimEnd().split('\n');
    expect(lines).toEqual(log);
    await page.getByRole('button', { name: /^Node \d+ leader/ }).waitFor();
    expect(page.url()).toContain(`#simulate=${seed}&n=`);
  });

  it('stops at a failed check and can step back from it', async () => {
    const broken = join(folder, 'broken.html');
    writeFileSync(broken, await makePage([mutation('commit by counting an entry of an old term')]));
    await visit('#seed=2', broken);
    const alert = page.getByRole('alert');
    await expect.poll(async () => alert.innerText()).toMatch(/figure 8: the leader of term \d+ directly commits/);
    expect(await alert.innerText()).toContain('A leader counts replicas only for entries from its current term');
    const [at, last] = (await frame()).split(' / ');
    expect(at).toBe(last);
    await page.keyboard.press('ArrowLeft');
    await expect.poll(async () => alert.count()).toBe(0);
    expect(Number((await frame()).split(' / ')[0])).toBeLessThan(Number(at));
    await page.keyboard.press('ArrowRight');
    await alert.waitFor();
  });

  it('accepts an answer in the Figure 8 lesson and steps forward and back', async () => {
    await visit('#lesson=figure-8&n=12');
    const next = page.getByRole('button', { name: 'Next', exact: false }).first();
    while (await next.isEnabled()) await page.keyboard.press('ArrowRight');
    await press(/^No$/);
    await expect.poll(async () => page.locator('.lesson').innerText()).toContain('Correct.');
    const asked = await frame();
    await page.keyboard.press('ArrowRight');
    await expect.poll(frame).not.toBe(asked);
    await page.keyboard.press('ArrowLeft');
    await expect.poll(frame).toBe(asked);
  });

  it('crashes a node and reproduces the crash from the URL', async () => {
    await visit('#s=read-needs-a-round&n=9');
    await press(/^Node 1/);
    await press('Crash');
    await page.getByRole('button', { name: /^Node 1 down/ }).waitFor();
    await expect.poll(() => page.url()).toContain('crash');
    const other = await page.context().newPage();
    await other.goto(page.url());
    await other.getByRole('button', { name: /^Node 1 down/ }).waitFor();
    await other.close();
  });

  it.each(['#s=constructor', '#lesson=commit-figure-8', '#p=cut-short'])(
    'reports %s as a broken link',
    async (link) => {
      await visit(link);
      expect(await page.getByRole('alert').innerText()).toContain('This link is incomplete');
    },
  );

  it('partitions nine nodes from the menu and shows what a node does next', async () => {
    await visit('');
    await press(/^Lesson 1/);
    await page.getByLabel(/^Nodes/).fill('3-3-3');
    await press('Start a cluster');
    await page.getByText('1 2 3 | 4 5 6 | 7 8 9').waitFor();
    await press(/^Node \d follower/);
    await page.getByText(/Its election timeout expires in \d+ ms unless it hears from a leader/).waitFor();
  });

  it('fits a phone and has no serious accessibility violations in either theme or language', async () => {
    const views: [string, number, (RegExp | string)[]][] = [
      ['#lesson=figure-8&n=19', 1400, [/^Dark$/, /用中文显示/]],
      ['#seed=5&n=900', 390, [/^浅色$/, 'Show in English']],
    ];
    for (const [hash, width, buttons] of views) {
      await visit(hash);
      await page.setViewportSize({ width, height: 844 });
      await expect.poll(async () => page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(width);
      for (const button of buttons) {
        await press(button);
        expect(await accessibilityViolations(page)).toEqual([]);
      }
    }
    expect(browser.problems).toEqual([]);
  });
});

/** Returns a rolldown plugin that applies a mutant from `tests/mutants`. */
function mutation(name: string): { readonly name: string; transform(code: string, id: string): string | undefined } {
  const mutant = mutants().find((one) => one.name === name);
  if (mutant === undefined) throw new Error(`unknown mutant "${name}"`);
  const { file: source, find, replace } = mutant;
  return {
    name: 'mutation',
    transform: (code, id) => (id.endsWith(source) ? code.replace(find, () => replace) : undefined),
  };
}
