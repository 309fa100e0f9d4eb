import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { chromium } from 'playwright-core';
import type { Page } from 'playwright-core';

const folders = (process.env['PATH'] ?? '').split(delimiter);
const chromiumPath = folders.map((folder) => join(folder, 'chromium')).find((path) => existsSync(path));

export interface Browser {
  readonly page: Page;
  /** Uncaught exceptions and console errors from the page. */
  readonly problems: readonly string[];
  close(): Promise<void>;
}

/** Launches Chromium with background networking, updates and sync disabled. */
export async function openBrowser(): Promise<Browser> {
  if (chromiumPath === undefined) throw new Error('cannot open a browser: chromium is not on the PATH');
  const profile = mkdtempSync(join(tmpdir(), 'raft-page-'));
  const quiet = ['background-networking', 'component-update', 'sync', 'gpu', 'quic'].map((name) => `--disable-${name}`);
  const context = await chromium.launchPersistentContext(profile, {
    executablePath: chromiumPath,
    args: [...quiet, '--no-first-run'],
    reducedMotion: 'reduce',
    viewport: { width: 1400, height: 900 },
    locale: 'en-US',
  });
  context.setDefaultTimeout(60_000);
  const page = context.pages()[0] ?? (await context.newPage());
  const problems: string[] = [];
  page.on('pageerror', ({ message }) => problems.push(message));
  page.on('console', (message) => message.type() === 'error' && problems.push(message.text()));
  return {
    page,
    problems,
    async close() {
      await context.close();
      rmSync(profile, { recursive: true, force: true });
    },
  };
}

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** Runs axe and returns the serious and critical accessibility violations. */
export async function accessibilityViolations(page: Page): Promise<string[]> {
  await page.evaluate(axe);
  const found = await page.evaluate<Violation[]>('axe.run().then(({ violations }) => violations)');
  const serious = found.filter(({ impact }) => impact === 'serious' || impact === 'critical');
  return serious.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`));
}

interface Violation {
  readonly id: string;
  readonly impact: string;
  readonly nodes: readonly { readonly html: string }[];
}
