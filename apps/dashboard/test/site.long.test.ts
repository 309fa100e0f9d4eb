// The documentation site. Its test is here because this package has the browser, and the site includes the playground.
import { execFile } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { root } from '../../../scripts/packages.mjs';
import { openBrowser } from './browser.js';

const site = join(root, 'reports/site');
const urlOf = (path: string): string => pathToFileURL(join(site, path)).href;
const build = async (script: string) => void (await promisify(execFile)('pnpm', [script], { cwd: root }));
const buildMs = 600_000;

beforeAll(() => build('docs:site'), buildMs);

it('has no broken link, image or anchor', () => {
  const pages = new Map(
    readdirSync(site, { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.html') && !path.startsWith('playground'))
      .map((path) => [join(site, path), readFileSync(join(site, path), 'utf8')]),
  );
  const links = [...pages].flatMap(([from, html]) =>
    [...html.matchAll(/<(?:a|img) [^>]*?(?:href|src)="([^"]*)"/g)].map(
      ([, link]) => new URL(link!, pathToFileURL(from)).href,
    ),
  );
  const broken = [...new Set(links)].filter((link) => {
    const url = new URL(link);
    if (url.protocol !== 'file:') return false;
    const path = fileURLToPath(url);
    if (!path.startsWith(site) || statSync(path, { throwIfNoEntry: false })?.isFile() !== true) return true;
    return url.hash !== '' && pages.get(path)?.includes(`id="${decodeURIComponent(url.hash.slice(1))}"`) !== true;
  });
  expect(links.length).toBeGreaterThan(10_000);
  expect(broken).toEqual([]);
});

it(
  'documents every public entry point, also in `pnpm docs:api`',
  async () => {
    await build('docs:api');
    const recorded = readdirSync(join(root, 'tests/api')).filter((name) => !/^(programs|status)\./.test(name));
    for (const folder of [site, join(root, 'reports/api')]) {
      const modules = readdirSync(join(folder, 'modules')).map((name) =>
        name.replace('_raft_', '').replaceAll('_', '-').replace(/html$/, 'txt'),
      );
      expect(modules).toEqual(expect.arrayContaining(recorded));
      expect(existsSync(join(folder, 'functions/_raft_core.startNode.html'))).toBe(true);
    }
  },
  buildMs,
);

it('finds the API and the manual by search, fits a phone, and runs the playground', async () => {
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const { page } = browser;
  async function follow(query: string, result: RegExp): Promise<void> {
    await page.locator('#tsd-search-trigger').click();
    await page.locator('#tsd-search-status', { hasText: 'Preparing' }).waitFor({ state: 'hidden' });
    await page.locator('#tsd-search-input').fill(query);
    await page.locator('#tsd-search-results li:nth-child(-n+3) a', { hasText: result }).click();
    await page.waitForLoadState();
  }

  await page.goto(urlOf('index.html'));
  await page.locator('#tsd-nav-container').getByText('The Raft library').waitFor();
  await follow('startNode', /core\.startNode$/);
  await page.getByRole('heading', { name: 'Function startNode' }).waitFor();
  await follow('fencing token', /Locks and jobs/);
  await page.getByRole('heading', { name: /fencing tokens/ }).waitFor();

  await page.getByRole('link', { name: 'Playground', exact: true }).first().click();
  const frame = async () => Number.parseInt(await page.locator('footer output').innerText());
  const before = await frame();
  await page.keyboard.press('ArrowRight');
  await expect.poll(frame).toBeGreaterThan(before);

  await page.setViewportSize({ width: 390, height: 800 });
  for (const path of ['index.html', 'documents/Performance.html', 'functions/_raft_core.startNode.html']) {
    await page.goto(urlOf(path));
    expect([path, await page.evaluate('document.documentElement.scrollWidth')]).toEqual([path, 390]);
  }
  // From disk, the browser refuses the icon file, and TypeDoc falls back to a script.
  expect(browser.problems.filter((problem) => !problem.includes('/assets/icons.svg#'))).toEqual([]);
});
