// Generates packages/core/BEHAVIOURS.md from packages/core/test/behaviours.json. tests/repo/behaviours.test.ts checks
// that both are up to date.
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';

const head = `# Raft core behaviors and their tests

Each row is a guarantee of Raft, or a bug that was found in another Raft implementation. The listed tests fail if that behavior breaks.
This file is generated from \`test/behaviours.json\` by \`node scripts/behaviours.mjs\`, and a test checks that all listed tests exist.
`;

/** @param {readonly { section: string, lines: readonly { line: string, tests: readonly string[] }[] }[]} sections */
export function render(sections) {
  const parts = sections.map(({ section, lines }) => {
    const rows = lines.map(
      ({ line, tests }) => `| ${cell(line)} | ${tests.map((test) => cell(named(test))).join('<br>')} |`,
    );
    return `\n## ${section}\n\n| behavior | tests |\n| --- | --- |\n${rows.join('\n')}\n`;
  });
  return head + parts.join('');
}

/**
 * Formats `file: name` with the file name as inline code.
 * @param {string} test
 */
function named(test) {
  const at = test.indexOf(': ');
  return `\`${test.slice(0, at)}\`: ${test.slice(at + 2)}`;
}

/** @param {string} text */
const cell = (text) => text.replaceAll('|', '\\|').replaceAll('\n', ' ').replaceAll('<', '&lt;');

if (resolve(process.argv[1] ?? '') === import.meta.filename) {
  const sections = JSON.parse(readFileSync('packages/core/test/behaviours.json', 'utf8'));
  writeFileSync('packages/core/BEHAVIOURS.md', render(sections));
}
