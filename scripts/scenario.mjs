// Runs built-in scenarios or script files and prints their events: pnpm scenario NAME|FILE …
import { existsSync, readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { readTextFile } from '@raft/cli/internal';
import { ScenarioPlayer } from '@raft/testkit';
import { scenarioPurpose } from '@raft/testkit/internal';

const folder = fileURLToPath(new URL('../packages/testkit/scenarios/', import.meta.url));
const known = readdirSync(folder).map((file) => file.replace(/\.txt$/, ''));

/**
 * Returns the exit code.
 * @param {readonly string[]} names
 */
function main(names) {
  const paths = names.map((name) => (known.includes(name) ? `${folder}${name}.txt` : name));
  const missing = paths.find((path) => !existsSync(path));
  if (missing !== undefined) console.error(`No such scenario or file: ${missing}`);
  if (missing !== undefined || names.length === 0) {
    console.error(`pnpm scenario NAME|FILE …\n${known.map((name) => `  ${name}`).join('\n')}`);
    return missing === undefined ? 0 : 2;
  }
  return Math.max(...paths.map(play));
}

/** @param {string} path */
function play(path) {
  try {
    const script = readTextFile(path, path).text;
    console.log(`${scenarioPurpose(script)}\n`);
    const player = new ScenarioPlayer(script);
    for (let step = player.next(); step !== undefined && !player.isFree; step = player.next()) console.log(step.text);
    return 0;
  } catch (error) {
    console.error(error instanceof Error ? error.message : String(error));
    return 1;
  }
}

process.exitCode = main(process.argv.slice(2).filter((argument) => argument !== '--'));
