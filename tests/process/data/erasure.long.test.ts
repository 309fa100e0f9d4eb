// Follows "Erase data from disk" in docs/operations/backups.md on three processes with the default settings.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@raft/service';
import { tcpConnector } from '@raft/transport-tcp';
import { test } from 'vitest';
import { blocksOf, sectionOf } from '../../docs/documents.js';
import { stopAfterTest, temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { customers } from '../support/customers-machine.mjs';
import { launch, startLine } from '../support/programs.js';

const section = sectionOf('docs/operations/backups.md', '## Erase data from disk');
const [procedure, search] = blocksOf('', section).map(({ text }) => text) as [string, string];
const ids = ['1', '2', '3'];
const writeIntervalMs = 20;

test.concurrent.for([
  { backend: 'simplefile', load: 'an idle cluster' },
  { backend: 'simplefile', load: 'steady writes' },
  { backend: 'level', load: 'steady writes' },
])(
  'no member keeps an erased row on $backend, with $load',
  { timeout: 300_000 },
  async ({ backend, load }, context) => {
    const { expect, onTestFinished } = context;
    const cwd = temporaryDirectory(context);
    const base = await freeBasePort();
    const peers = Object.fromEntries(ids.map((id) => [id, `127.0.0.1:${base + Number(id)}`]));
    const env = { RAFT_PEERS: Object.values(peers).join(), RAFT_TRANSPORT: 'tcp' };
    const start = (id: string, more = {}) => {
      const options = { id, address: peers[id], directory: join(cwd, 'data', id), backend, ...more };
      const file = join(import.meta.dirname, '../support/customers-member.mjs');
      return stopAfterTest(launch(process.execPath, [file, JSON.stringify(options)], {}), context);
    };
    const shell = async (lines: string) => startLine(`set -e\n${lines}`, { cwd, env }).ended;
    const membersWith = async (email: string) => {
      const { stdout } = await shell(search.replace('ada@example.org', email));
      return ids.filter((id) => stdout.includes(`data/${id}/`));
    };
    const members = ids.map((id) => start(id, { peers }));
    await Promise.all(members.map((member) => member.says(/caught up/)));
    const client = connect({ peers, connector: tcpConnector(), stateMachine: customers });
    onTestFinished(() => client.close());
    const signUp = (name: string) => client.propose(['signUp', name, `${name}@example.org`], { timeoutMs: 60_000 });

    // The row is in the log, a snapshot and a cached result.
    await Promise.all(Array.from({ length: 2000 }, (_, i) => signUp(`early${i}`)));
    await signUp('ada');
    await shell('raft-client snapshot');
    await client.propose(['erase', 'ada']);
    await shell('raft-client snapshot');
    expect(await membersWith('ada@example.org')).toEqual(ids);

    const writing = new AbortController();
    const writes = (async () => {
      for (let i = 0; load === 'steady writes' && !writing.signal.aborted; i++) {
        await signUp(`late${i}`);
        await sleep(writeIntervalMs);
      }
    })();
    expect(await shell(procedure)).toMatchObject({ code: 0 });
    if (backend === 'level') {
      for (const [at, id] of ids.entries()) {
        members[at]!.kill('SIGTERM');
        await members[at]!.ended;
        await rm(join(cwd, 'data', id), { recursive: true });
        members[at] = start(id);
        await members[at].says(/caught up/);
        await expect.poll(async () => (await client.members()).voters.toSorted(), { timeout: 60_000 }).toEqual(ids);
      }
    }
    // Less than the ten seconds after which a segment can end again.
    await expect.poll(() => membersWith('ada@example.org'), { timeout: 5000 }).toEqual([]);
    writing.abort();
    await writes;
    expect(await membersWith('early7@example.org')).toEqual(ids);
  },
);
