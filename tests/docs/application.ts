import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { startLine } from '../process/support/programs.js';
import { root } from '../repo/files.js';
import { stopAfterTest, temporaryDirectory } from '../support/cleanup.js';
import { blocksOf } from './documents.js';

export const blockOf = (page: string, name: string): string =>
  blocksOf(page).find(({ file }) => file === name)?.text ?? expect.unreachable(`${page} has no ${name}`);

/** Saves the files of an application, and runs command lines in its directory. */
export function createApplication(
  files: Record<string, string>,
  cwd = temporaryDirectory(),
  env: Record<string, string> = {},
) {
  symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  function start(line: string) {
    const program = `exec env ${line.replace(/\bnode(?= [\w-]+\.ts)/, `"${process.execPath}"`)}`;
    return stopAfterTest(startLine(line.startsWith('raft-') ? line : program, { cwd, env }));
  }
  async function type(line: string): Promise<string> {
    const { code, stdout, stderr } = await start(line).ended;
    expect(code, `${line}\n${stderr}`).toBe(0);
    return stdout;
  }
  return { cwd, start, type };
}
