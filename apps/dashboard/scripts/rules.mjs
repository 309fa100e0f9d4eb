// Extracts the source of the Raft core's functions, which the page shows next to the events that they cause.
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const consensus = resolve(import.meta.dirname, '../../../packages/core/src/consensus');

/** Returns every top-level function with its doc comment, by name: `{ campaign: { file, text } }`. */
export function readRules() {
  /** @type {Record<string, { file: string, text: string }>} */
  const rules = {};
  const files = readdirSync(consensus, { recursive: true, encoding: 'utf8' });
  for (const file of files.filter((name) => name.endsWith('.ts'))) {
    const source = readFileSync(join(consensus, file), 'utf8');
    const functions = source.matchAll(/^(?:\/\*\*(?:(?!\*\/)[^])*\*\/\n)?(?:export )?function (\w+)[^]*?^}$/gm);
    for (const [text, name] of functions) rules[name] = { file, text };
  }
  return rules;
}
