// Builds and runs `workers/hashicorp-member.go` with Debian's Go packages, so nothing is downloaded.
import { spawn, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { UsageError } from './flags.mjs';
import { root, track } from './processes.mjs';

const goPath = '/usr/share/gocode';

export const hasHashicorp = () =>
  existsSync(join(goPath, 'src/github.com/hashicorp/raft-boltdb')) && spawnSync('go', ['version']).status === 0;

/**
 * Returns the path of the binary.
 * @param {string} directory
 */
export function buildHashicorp(directory) {
  if (!hasHashicorp())
    throw new UsageError(
      '--hashicorp requires the Debian packages golang-go, golang-github-hashicorp-raft-dev and golang-github-hashicorp-raft-boltdb-dev',
    );
  const binary = join(directory, 'hashicorp-member');
  const env = { ...process.env, GO111MODULE: 'off', GOPATH: goPath, CGO_ENABLED: '0' };
  const source = join(root, 'bench/workers/hashicorp-member.go');
  const { status, stderr } = spawnSync('go', ['build', '-o', binary, source], { env, encoding: 'utf8' });
  if (status !== 0) throw new Error(`failed to build ${source}: ${stderr}`);
  return binary;
}

/**
 * @param {string} binary
 * @param {import('../library.mjs').MemberOptions} options
 * @returns {import('../library.mjs').Member}
 */
export function startHashicorp(binary, { id, bootstrap, directory }) {
  const args = [directory, bootstrap[id], ...Object.values(bootstrap)];
  const child = spawn(binary, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  /** @param {object | null} request */
  async function call(request) {
    child.stdin.write(`${JSON.stringify(request)}\n`);
    const line = await lines.next();
    if (line.done) throw new Error(`hashicorp/raft member ${id} has exited`);
    return JSON.parse(line.value);
  }
  return { child: track(child), isLeader: () => call(null), load: call };
}
