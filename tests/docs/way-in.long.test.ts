// Follows the tutorials under "Start here" in docs/README.md, in applications that are installed from real tarballs.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { launch } from '../process/support/programs.js';
import type { RunningProgram } from '../process/support/programs.js';
import { read, root } from '../repo/files.js';
import { stopAfterTest, temporaryDirectory } from '../support/cleanup.js';
import { freeBasePort } from '../support/ports.js';
import { blocksOf } from './documents.js';

const pages = ['first-state-machine', 'tables', 'table-recipes', 'running-a-service', 'changing-state-machines'];
const ids = ['1', '2', '3'];

async function shell(cwd: string, commands: string): Promise<string> {
  const env = { npm_config_prefer_offline: 'true', npm_config_audit: 'false', NO_COLOR: '1' };
  const outcome = await launch('/bin/sh', ['-ec', commands], { cwd, env }).ended;
  expect(outcome, `${commands}\n${outcome.stdout}\n${outcome.stderr}`).toMatchObject({ code: 0 });
  return outcome.stdout;
}

async function stop(programs: readonly RunningProgram[]): Promise<void> {
  for (const program of programs) program.kill('SIGINT');
  for (const { ended } of programs) expect(await ended).toMatchObject({ code: 0 });
}

test('the tutorials on tables work as typed', { timeout: 900_000 }, async () => {
  const folder = temporaryDirectory();
  const cwd = join(folder, 'my-app');
  await shell(root, blocksOf('docs/library/installing.md')[0]!.text.replaceAll('../', `${folder}/`));
  // A fresh checkout of the application installs without the clone.
  expect(await readFile(join(cwd, 'package.json'), 'utf8')).toContain('"file:vendor/raft-core-');
  await shell(cwd, 'npm ci');

  const base = await freeBasePort();
  const blocks = pages
    .flatMap((page) => blocksOf(`docs/library/${page}.md`))
    .map((block) => ({ ...block, text: block.text.replaceAll(/:70[12](\d)/g, (_, id) => `:${base + Number(id)}`) }));
  // The flag fails if two pages use the same file name.
  for (const { file, text } of blocks) if (file) await writeFile(join(cwd, file), text, { flag: 'wx' });
  const { devDependencies } = JSON.parse(read('package.json')) as { devDependencies: Record<string, string> };
  await shell(cwd, `npm install zod@${devDependencies['zod']}`);
  for (const { file, text } of blocks.filter(({ runs }) => runs)) {
    const promised = [...text.matchAll(/console\.log.*\/\/ (.*\n)/g)].map(([, line]) => line);
    expect(await shell(cwd, `node ${file}`)).toBe(promised.join(''));
  }

  const start = (...args: string[]): RunningProgram => stopAfterTest(launch(process.execPath, args, { cwd }));

  const tools = ['vitest', 'typescript', '@types/node'].map((name) => `${name}@${devDependencies[name]}`);
  await shell(cwd, `npm install ${tools.join(' ')} && npx vitest run`);
  await shell(cwd, 'npx tsc --init && npx tsc --allowImportingTsExtensions --noEmit --types node');

  const [first, edited, rolledBack, query, backup, restored] = blocks
    .filter(({ path, language }) => path.endsWith('running-a-service.md') && language === 'sh')
    .map(({ text }) => text);
  const [exports] = first!.split('\n');
  const type = async (commands: string | undefined): Promise<string> => {
    if (commands === undefined) expect.unreachable('the page lacks a block');
    const output = await shell(cwd, `${exports}\n${commands}`);
    for (const [, line] of commands.matchAll(/ # (.*)/g)) expect(output.split('\n')).toContain(line);
    return output;
  };
  const servers = ids.map((id) => start('server.ts', id));
  await type('npx raft-client members wait');
  await type(first);

  async function deploy(file: string, from: string, to: string): Promise<void> {
    const path = join(cwd, file);
    await writeFile(path, (await readFile(path, 'utf8')).replace(from, to));
    for (const [at, id] of ids.entries()) {
      await stop([servers[at]!]);
      servers[at] = start('server.ts', id);
      await servers[at].says(/leader/);
    }
  }
  const diff = blocks.find(({ language }) => language === 'diff')!.text;
  const [before = '', after = ''] = diff.split('\n').map((line) => line.slice(1));
  await deploy('v1.ts', before, after);
  await type(edited);
  await deploy('v1.ts', after, before);
  await type(rolledBack);

  await deploy('server.ts', './v1.ts', './v2.ts');
  await expect.poll(() => type('npx raft-client status'), { timeout: 60_000 }).toContain('version 2 is active');
  await type(query);

  await type(backup);
  await stop(servers);
  await shell(cwd, 'mv data data.old');
  await Promise.any(ids.map((id) => start('server.ts', id, 'monday.backup').says(/backup_restored/)));
  await type(restored);
});

test('Plain Raft installs every package that it uses', { timeout: 900_000 }, async () => {
  const folder = temporaryDirectory();
  const cwd = join(folder, 'stock');
  const [install, ...blocks] = blocksOf('docs/library/plain-raft.md');
  await shell(root, install!.text.replaceAll('../', `${folder}/`));
  for (const { file, text } of blocks) if (file) await writeFile(join(cwd, file), text);
  const { devDependencies } = JSON.parse(read('package.json')) as { devDependencies: Record<string, string> };
  const tools = ['vitest', 'typescript', '@types/node'].map((name) => `${name}@${devDependencies[name]}`);
  await shell(cwd, `npm install ${tools.join(' ')} && npx vitest run && node_modules/.bin/raft-client --help`);
  // plain-raft.slow.test.ts runs the servers. The compiler finds any import that is missing here.
  await shell(cwd, 'npx tsc --init && npx tsc --allowImportingTsExtensions --noEmit --types node');
});
