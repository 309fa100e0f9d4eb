import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'vitest';

const defaults = {
  hosts: '# 127.0.0.7 listed.test\n127.0.0.8\tother Listed.test # a comment\r\n',
  // System lookups time out after 150 seconds.
  'resolv.conf': 'nameserver 127.0.0.1\nsearch test example\noptions timeout:30 attempts:5\n',
  'nsswitch.conf': 'hosts: files dns\n',
};

/** Returns the URL of a built entry point, quoted for use in a program. */
export const built = (name: string, entry = 'index'): string =>
  JSON.stringify(new URL(`../../../packages/${name}/dist/${entry}.js`, import.meta.url).href);

/** Runs a module in private network and mount namespaces, with `files` in /etc. Rejects if it has to be killed. */
export function runInOwnNetwork(
  context: TestContext,
  source: string,
  files: Partial<typeof defaults> = {},
): Promise<{ stdout: string; stderr: string }> {
  if (spawnSync('unshare', ['-nm', 'ip', 'link', 'set', 'lo', 'up']).status !== 0) {
    context.skip('needs root, unshare and iproute2 to create network and mount namespaces');
  }
  const cwd = mkdtempSync(join(tmpdir(), 'raft-lookups-'));
  context.onTestFinished(() => rmSync(cwd, { recursive: true }));
  const mounts = Object.entries({ ...defaults, ...files }).map(([name, text]) => {
    writeFileSync(join(cwd, name), text);
    return `mount --bind ${name} /etc/${name}`;
  });
  const setUp = ['ip link set lo up', ...mounts].join(' && ');
  const args = ['-nm', 'sh', '-c', `${setUp} && exec "$0" --input-type=module --eval "$1"`, process.execPath, source];
  return new Promise((resolve, reject) => {
    const child = execFile(
      'unshare',
      args,
      { cwd, timeout: 90_000, killSignal: 'SIGKILL' },
      (error, stdout, stderr) => {
        if (error?.killed === true) reject(new Error(`the program did not exit; it printed: ${stdout}${stderr}`));
        else resolve({ stdout, stderr });
      },
    );
    context.onTestFinished(() => void child.kill('SIGKILL'));
  });
}
