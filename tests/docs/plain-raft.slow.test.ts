// Follows docs/library/plain-raft.md: its files, and every line of its shell blocks in order.
// way-in.long.test.ts runs the install.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { launch } from '../process/support/programs.js';
import type { RunningProgram } from '../process/support/programs.js';
import { read, root } from '../repo/files.js';
import { stopAfterTest } from '../support/cleanup.js';
import { freeBasePort } from '../support/ports.js';
import { createApplication } from './application.js';
import { blocksOf } from './documents.js';

const page = 'docs/library/plain-raft.md';
const filesIn = (text: string): Record<string, string> =>
  Object.fromEntries(blocksOf(page, text).flatMap((block) => (block.file ? [[block.file, block.text]] : [])));

/** Returns the shell commands, and the sentences that tell the reader to stop a server, in the order of the page. */
function stepsIn(text: string): string[] {
  const afterInstall = text.slice(text.indexOf('## Write the state machine'));
  const matches = [...afterInstall.matchAll(/^```sh\n([^]*?)\n```$|[Ss]top server \d with Ctrl\+C/gm)];
  return matches.flatMap(([sentence, commands]) => commands?.split('\n') ?? [sentence]);
}

test('three servers replicate the state machine, and keep its data when a disk is replaced', async () => {
  const base = await freeBasePort();
  const text = read(page).replaceAll(/:703(\d)/g, (_, id) => `:${base + Number(id)}`);
  const env: Record<string, string> = {};
  const { start, type } = createApplication(filesIn(text), undefined, env);
  const servers = new Map<string, RunningProgram>();
  const everStarted: RunningProgram[] = [];

  for (const step of stepsIn(text)) {
    const started = /stock-server\.ts (\d)/.exec(step)?.[1];
    const stopped = /server (\d) with Ctrl/.exec(step)?.[1];
    if (started !== undefined) {
      const server = start(step);
      servers.set(started, server);
      everStarted.push(server);
    } else if (stopped !== undefined) {
      const server = servers.get(stopped)!;
      server.kill('SIGINT');
      expect(await server.ended).toMatchObject({ code: 0 });
    } else if (step.startsWith('export ')) {
      for (const [, name, value] of step.matchAll(/(\w+)=(\S+)/g)) env[name!] = value!;
    } else {
      const output = await type(step.replace('npx raft-', 'raft-'));
      const promised = / # (.*)/.exec(step)?.[1];
      if (promised !== undefined) expect({ step, output }).toEqual({ step, output: `${promised}\n` });
    }
  }

  expect(everStarted.map((server) => server.output()).join('')).toContain('peer_wiped node 3');
  await type('raft-client members wait');

  // The page also promises that a malformed command is rejected, and that a restart restores the snapshot.
  const invalid = await start('node stock-client.ts bolts many').ended;
  expect(invalid).toMatchObject({ code: 1, stderr: expect.stringContaining('invalid item or change') });
  await type('raft-client snapshot');
  for (const server of servers.values()) server.kill('SIGKILL');
  await Promise.all([...servers.values()].map(({ ended }) => ended));
  for (const id of servers.keys()) start(`node stock-server.ts ${id}`);
  await type('raft-client members wait');
  await type('raft-client check');
  expect(await type('node stock-client.ts bolts')).toBe('2\n');
});

test('the state machine passes the conformance suite', async () => {
  const { cwd } = createApplication(filesIn(read(page)));
  // The packages are symlinked here, so Vitest would otherwise treat them as sources and transform them.
  writeFileSync(
    join(cwd, 'vitest.config.js'),
    'export default { test: { server: { deps: { external: [/[/]dist[/]/] } } } };',
  );
  const vitest = [join(root, 'node_modules/vitest/vitest.mjs'), 'run', '--no-cache', '--testTimeout=0'];
  const { code, stdout, stderr } = await stopAfterTest(launch(process.execPath, vitest, { cwd })).ended;
  expect(code, `${stdout}\n${stderr}`).toBe(0);
});
