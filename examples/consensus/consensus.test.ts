import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';

const read = (name: string): string => readFileSync(new URL(name, import.meta.url), 'utf8');

test('applies one command on all members and another after a failover, as its README shows', async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  await import('./main.ts');
  const output = log.mock.calls.map(([line]) => `${line}\n`).join('');

  expect(output).toMatch(/^. leads .*\n(. applies .*: x = 1\n){3}. crashes\n. leads .*\n(. applies .*: x = 2\n){2}$/);
  expect(read('README.md')).toContain(`\`\`\`text\n${output}\`\`\``);
});

test('has fewer than 100 lines, as the pages that link to it say', () => {
  expect(read('main.ts').trimEnd().split('\n').length).toBeLessThan(100);
});
