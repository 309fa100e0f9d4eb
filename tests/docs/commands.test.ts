import { expect, it } from 'vitest';
import { program as tokenProgram, readTokenOptions } from '../../apps/server/src/auth/token-command.js';
import { program as clusterProgram, readClusterOptions } from '../../apps/server/src/cluster/options.js';
import { readFlags } from '../../apps/server/src/flags/flags.js';
import type { CommandLine, Program } from '@raft/cli/internal';
import { program as serverProgram, readOptions } from '../../apps/server/src/node/options.js';
import { program as storageProgram, readStorageOptions } from '../../apps/server/src/storage/options.js';
import { parseCommandLine } from '@raft/cli/internal';
import { readCommon } from '../../apps/client/src/flags/options.js';
import { program as clientProgram, readRequest } from '../../apps/client/src/flags/commands.js';
import { program as certificatesProgram, readCertificatesOptions } from '../../apps/server/src/certs/options.js';
import { read } from '../repo/files.js';
import { blocksOf, manual } from './documents.js';

const { scripts } = JSON.parse(read('package.json')) as { scripts: Record<string, string> };

/** Splits a command line as a shell would. The docs use only double quotes. */
function words(line: string): string[] {
  return [...line.matchAll(/(?:[^\s"]|"[^"]*")+/g)].map(([word]) => word.replaceAll('"', ''));
}

/** Every command in the docs' shell blocks, without comments, and where it appears. */
const commands = manual
  .flatMap((path) => blocksOf(path))
  .filter(({ language }) => language === 'sh')
  .flatMap(({ path, line, text }) =>
    text
      .replaceAll(/\\\n\s*/g, '')
      .split('\n')
      .map((command) => command.replace(/(^|\s)#.*/, ''))
      .filter((command) => command.trim() !== '')
      .map((command) => ({ at: `${path}:${line}`, command })),
  );

async function parse(program: Program, args: readonly string[], check: (given: CommandLine) => unknown): Promise<void> {
  const given = await readFlags(program, args, {}, '');
  if (typeof given !== 'string') check(given);
}

const programs: Readonly<Record<string, (args: readonly string[]) => Promise<void>>> = {
  async 'raft-server'([first = '', ...rest]) {
    if (first === 'storage') return parse(storageProgram, rest, (given) => readStorageOptions(given, ''));
    if (first === 'certs') return parse(certificatesProgram, rest, readCertificatesOptions);
    if (first === 'token') return parse(tokenProgram, rest, readTokenOptions);
    return parse(serverProgram, [first, ...rest], readOptions);
  },
  'raft-cluster': async (args) => parse(clusterProgram, args, readClusterOptions),
  async 'raft-client'(args) {
    const line = await parseCommandLine(clientProgram, args, {}, '');
    if (typeof line !== 'string') readRequest(line, readCommon(line).encoding);
  },
};

/** Throws if the command line is invalid for one of our commands, or names a script that does not exist. */
async function check(command: string): Promise<string | undefined> {
  const [first = '', ...rest] = words(
    command
      .replace(/^npx -y pnpm@\S+/, 'pnpm')
      .replace(/^pnpm (-s|--dir \S+) /, 'pnpm ')
      .replace(/^\.\/(?=raft-)/, '')
      .replace(/ (> \S+|\| .*)$/, ''),
  );
  if (first !== 'pnpm') return programs[first] && (await programs[first](rest), first);
  const [script = '', ...args] = rest;
  if (scripts[script] === undefined && !['changeset', 'install'].includes(script))
    throw new Error(`no script ${script}`);
  const name = script === 'cluster' ? 'raft-cluster' : script;
  await programs[name]?.(args);
  return name;
}

it('every command line in the docs is valid', async () => {
  const problems: string[] = [];
  const seen = new Set<string | undefined>();
  for (const { at, command } of commands) {
    try {
      seen.add(await check(command));
    } catch (error) {
      problems.push(`${at}: ${command}: ${(error as Error).message}`);
    }
  }
  expect(problems).toEqual([]);
  expect([...seen]).toEqual(expect.arrayContaining(Object.keys(programs)));
});
