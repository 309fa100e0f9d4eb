// The functions of the consensus that the page shows beside what they have just done, as they stand in its sources.
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const consensus = resolve(import.meta.dirname, '../../../packages/core/src/consensus');

/** Every exported or private function at the top level of a file, with its comment: `{ campaign: { file, text } }`. */
export function readRules() {
  /** @type {Record<string, { file: string, text: string }>} */
  const rules = {};
  for (const file of readdirSync(consensus, { recursive: true }).filter((name) => name.endsWith('.ts'))) {
    const source = readFileSync(join(consensus, file), 'utf8');
    const functions = source.matchAll(/^(?:\/\*\*(?:(?!\*\/)[^])*\*\/\n)?(?:export )?function (\w+)[^]*?^}$/gm);
    for (const [text, name] of functions) rules[name] = { file, text };
  }
  return rules;
}
