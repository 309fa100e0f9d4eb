import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { root } from '../repo/files.js';

/** Runs `pnpm explore` with arguments that are separated by spaces. */
export function explore(args: string, cwd = root): Promise<{ code: unknown; output: string }> {
  const command = [join(root, 'scripts/explore.mjs'), ...args.split(' ').filter(Boolean)];
  return new Promise((resolve) => {
    execFile(process.execPath, command, { cwd }, (error, stdout, stderr) =>
      resolve({ code: error === null ? 0 : error.code, output: stdout + stderr }),
    );
  });
}
