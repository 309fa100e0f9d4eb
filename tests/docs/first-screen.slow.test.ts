import { mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { startLine } from '../process/support/programs.js';
import { root } from '../repo/files.js';
import { freeBasePort } from '../support/ports.js';
import { lockIsTaken, lockUsualPorts } from '../support/usual-ports.js';
import { blocksOf } from './documents.js';

const blockWith = (part: string): string => blocksOf('README.md').find(({ text }) => text.includes(part))?.text ?? '';
const pnpm = 'npx -y pnpm@12.31.0';

let cwd: string;
/** Gives the cluster dedicated ports. */
let env: Record<string, string>;

beforeAll(async () => {
  cwd = await mkdtemp(join(tmpdir(), 'raft-readme-'));
  for (const name of ['raft-client', 'raft-cluster', 'raft-server']) await symlink(join(root, name), join(cwd, name));
  env = {
    RAFT_CLUSTER_BASE_PORT: String(await freeBasePort()),
    RAFT_TIMEOUT: '60s',
  };
});
afterAll(async () => {
  await type('./raft-cluster stop');
  await rm(cwd, { recursive: true, force: true });
});

async function type(command: string): Promise<string> {
  const line = command.replace(`${pnpm} cluster`, './raft-cluster');
  const { stdout, stderr } = await startLine(line, { cwd, env }).ended;
  // The commands run outside the clone, so their hints have absolute paths.
  return (stdout + stderr).replaceAll(join(root, 'raft-'), './raft-');
}

/** Removes the parts that vary between runs: numbers, roles and the directory. */
function shape(text: string): string[] {
  return text
    .replaceAll(/\S+(?=\.raft-cluster)/g, '')
    .replaceAll(/\d+(\.\d+)?/g, 'N')
    .replaceAll(/\b(leader|follower)\b/g, 'role')
    .replaceAll(/ +/g, ' ')
    .trim()
    .split('\n');
}

it("the README's first commands produce the documented output", async () => {
  const [start = ''] = blockWith('cluster --detach').split('\n');
  expect(shape(await type(start))).toEqual(shape(blockWith('stop with:')));
  const commands = blockWith('# hello raft').trim().split('\n');
  const answers = commands.map((line) => /# (.*)/.exec(line)?.[1]);
  expect(answers).toContain('hello raft');
  // If another test had servers on the default ports, the client would print a note about them.
  onTestFinished((await lockUsualPorts()) ?? expect.unreachable(lockIsTaken));
  for (const [at, command] of commands.entries()) {
    if (answers[at] !== undefined) expect(await type(command)).toBe(`${answers[at]}\n`);
  }
});

it("the README's servers form a cluster by hand, and keep serving when one stops", async () => {
  const base = await freeBasePort();
  const linesWith = (part: string): string[] =>
    blockWith(part)
      .replaceAll(/:700(\d)/g, (_, id) => `:${base + Number(id)}`)
      .trim()
      .split('\n');
  const servers = linesWith('./raft-server').map((line) => startLine(`exec ${line}`, { cwd }));
  onTestFinished(async () => {
    for (const { kill } of servers) kill('SIGKILL');
    await Promise.all(servers.map(({ ended }) => ended));
  });
  expect(servers).toHaveLength(3);
  const [set = '', get = ''] = linesWith('--op set');
  expect(await type(set)).toBe('ok\n');
  servers[0]!.kill('SIGINT');
  await servers[0]!.ended;
  expect(await type(get)).toBe('blue\n');
});
