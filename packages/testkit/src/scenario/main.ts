import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { ScenarioPlayer } from './player.js';
import { scenarioPurpose } from './run.js';

const folder = fileURLToPath(new URL('../../scenarios/', import.meta.url));
const known = readdirSync(folder).map((file) => file.replace(/\.txt$/, ''));

/** Runs built-in scenarios or script files and prints their events. Returns the exit code. */
function main(names: readonly string[]): number {
  const paths = names.map((name) => (known.includes(name) ? `${folder}${name}.txt` : name));
  const missing = paths.find((path) => !existsSync(path));
  if (missing !== undefined) console.error(`No such scenario or file: ${missing}`);
  if (missing !== undefined || names.length === 0) {
    console.error(`pnpm scenario NAME|FILE …\n${known.map((name) => `  ${name}`).join('\n')}`);
    return missing === undefined ? 0 : 2;
  }
  return Math.max(...paths.map((path) => print(readFileSync(path, 'utf8'))));
}

function print(script: string): number {
  console.log(`${scenarioPurpose(script)}\n`);
  try {
    const player = new ScenarioPlayer(script);
    for (let step = player.next(); step !== undefined && !player.isFree; step = player.next()) console.log(step.text);
    return 0;
  } catch (error) {
    console.error(error instanceof Error ? error.message : String(error));
    return 1;
  }
}

process.exitCode = main(process.argv.slice(2).filter((argument) => argument !== '--'));
