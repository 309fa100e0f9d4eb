// Runs the install commands of the README and the manual, and uses what each one installs.
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { archiveProgram, counterProgram } from '../counter.mjs';
import { root } from '../packages.mjs';
import { freeBasePort } from '../ports.mjs';

const installing = 'docs/library/installing.md';

/**
 * Reads the commands from the working tree, and runs them on a clone of the last commit.
 * @param {string} directory An empty directory.
 * @param {NodeJS.ProcessEnv} env Its `PATH` selects the version of npm.
 */
export async function testInstalls(directory, env) {
  const clone = join(directory, 'clone');

  /** @type {(cwd: string, commands: string) => string} */
  const shell = (cwd, commands) => {
    console.log(commands.replaceAll(/^/gm, '$ '));
    const script = `set -e\n${commands.replace('file:///path/to/your/clone', pathToFileURL(clone).href)}`;
    return execSync(script, { cwd, env, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'], timeout: 900_000 });
  };

  /** @type {(name: string, commands: string) => string} */
  const install = (name, commands) => {
    const cwd = join(directory, name);
    mkdirSync(cwd);
    writeFileSync(join(cwd, 'package.json'), '{ "private": true }');
    shell(cwd, commands);
    return cwd;
  };

  /**
   * Uses LevelDB and gRPC, because their dependencies have install scripts that npm 12 skips.
   * @type {(cwd: string, scope: string) => Promise<void>}
   */
  const useLibrary = async (cwd, scope) => {
    const program = counterProgram('storage-level', 'transport-grpc', await freeBasePort(), scope);
    writeFileSync(join(cwd, 'counter.mjs'), program);
    assert.equal(shell(cwd, 'rm -rf data && node counter.mjs'), '3 3 3\n');
  };

  /** @type {(cwd: string, scope: string) => Promise<void>} */
  const useArchive = async (cwd, scope) => {
    writeFileSync(join(cwd, 'archive.mjs'), archiveProgram(scope));
    assert.equal(shell(cwd, `node archive.mjs ${await freeBasePort()}`), '100 1 100\n');
  };

  /** @type {(cwd: string, scope: string) => void} */
  const useTasks = (cwd, scope) => {
    const program = readFileSync(join(root, 'tests/platforms/project/tasks.mjs'), 'utf8');
    writeFileSync(join(cwd, 'tasks.mjs'), program.replaceAll('@raft', scope));
    assert.equal(shell(cwd, 'node tasks.mjs'), 'receipt 5\n');
  };

  /** @type {(cwd: string, bin?: string, start?: string) => Promise<void>} */
  const useCommands = async (
    cwd,
    bin = 'node_modules/.bin',
    start = `${bin}/raft-cluster --detach --storage level`,
  ) => {
    shell(cwd, `${start} --base-port ${await freeBasePort()}`);
    try {
      assert.equal(shell(cwd, `${bin}/raft-client set key value --timeout 120000`), 'ok\n');
    } finally {
      shell(cwd, `${bin}/raft-cluster stop`);
    }
  };

  shell(directory, `git clone --quiet --depth 1 "${pathToFileURL(root).href}" clone`);

  const gitInstall = block(installing, 'git+file:');
  const readme = readFileSync(join(root, 'README.md'), 'utf8');
  assert.ok(readme.includes(gitInstall), 'README.md has a different command to install from Git');
  const fromGit = install('from-git', gitInstall);
  await useLibrary(fromGit, 'raft-for-typescript');
  await useArchive(fromGit, 'raft-for-typescript');
  useTasks(fromGit, 'raft-for-typescript');
  shell(fromGit, block(installing, 'npm ci'));
  await useCommands(fromGit);

  // This must come before the commands that build the clone.
  const fromFolder = install('from-folder', block(installing, 'npm install ../clone'));
  await useLibrary(fromFolder, 'raft-for-typescript');
  await useCommands(fromFolder);

  shell(clone, 'git clean -dfxq');
  const [start, test] = block('README.md', 'cluster --detach').replaceAll(/ +#.*/g, '').split('\n');
  await useCommands(clone, '.', start);
  shell(clone, `${test} packages/storage-memory`);

  const printed = shell(clone, block('README.md', 'pack:all'));
  writeFileSync(join(directory, 'counter/counter.ts'), block('README.md', 'defineTables'));
  assert.equal(shell(join(directory, 'counter'), 'node counter.ts'), '5\n');

  /** @param {string} name */
  const installTarball = (name) =>
    install(name, new RegExp(`^npm install .*/${name}-.*`, 'm').exec(printed)?.[0] ?? assert.fail(printed));
  await useLibrary(installTarball('raft-storage-level'), '@raft');
  await useArchive(installTarball('raft-archive'), '@raft');
  useTasks(installTarball('raft-tasks'), '@raft');
  await useCommands(installTarball('raft-server'));
}

/**
 * Returns the first code block of a page that contains `text`.
 * @type {(page: string, text: string) => string}
 */
function block(page, text) {
  const blocks = [...readFileSync(join(root, page), 'utf8').matchAll(/^```[^\n]*\n(.*?)\n```$/gms)];
  return blocks.find(([, code]) => code.includes(text))?.[1] ?? assert.fail(`${page} has no code block with "${text}"`);
}
