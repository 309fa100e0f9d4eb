// The command line of a benchmark, whose help is the comment at the top of its file.
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { parseArgs } from 'node:util';

export function fail(message) {
  console.error(`${basename(process.argv[1], '.mjs').replace('-', ':')}: ${message}`);
  process.exit(2);
}

/** Like `parseArgs`, but ends the program with its help, or with one line about a mistake. */
export function readFlags(config) {
  const args = process.argv.slice(2).filter((argument) => argument !== '--');
  if (args.includes('--help') || args.includes('-h')) {
    console.log(
      readFileSync(process.argv[1], 'utf8')
        .split('\nimport ')[0]
        .replaceAll(/^\/\/ /gm, ''),
    );
    process.exit(0);
  }
  try {
    return parseArgs({ ...config, args });
  } catch (error) {
    return fail(`${error.message.split('\n')[0]}: see --help`);
  }
}

export const isCount = (number) => Number.isInteger(number) && number > 0;
