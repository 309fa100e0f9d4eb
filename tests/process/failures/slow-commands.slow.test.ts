// The memory transport never gives up on a silent peer, so only real connections show where the tolerance for slow commands ends.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeStatus } from '@raft/core';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { startChild } from '../../../scripts/child.mjs';
import type { Child } from '../../../scripts/child.mjs';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';

const program = new URL('../support/slow-member.mjs', import.meta.url);
const statusOf = (member: Child) => member.call('status') as Promise<NodeStatus>;

/** Every member remembers a run of 30 s, so it tolerates a minute of silence. The last one leads. */
async function startTolerant(limits: object = {}) {
  const base = await freeBasePort();
  const peers = Object.fromEntries([1, 2, 3].map((id) => [id, `127.0.0.1:${base + id}`]));
  const members = Object.keys(peers).map((id) =>
    startChild(program, [id, JSON.stringify(peers), JSON.stringify(limits)]),
  );
  onTestFinished(async () => void (await Promise.all(members.map((member) => member.kill()))));
  for (const member of members) {
    await vi.waitFor(async () => {
      await member.call('lead');
      await member.call('propose', ['skip', 30_000]);
      if ((await statusOf(member)).role !== 'leader') throw new Error('another member has taken over');
    }, 30_000);
  }
  return { leader: members[2]!, followers: members.slice(0, 2) };
}

/** Gives up long before the tolerance would end. */
const untilOneLeads = (members: readonly Child[]) =>
  vi.waitUntil(async () => (await Promise.all(members.map(statusOf))).some(({ role }) => role === 'leader'), 30_000);

describe('over TCP, members that remember a slow command', () => {
  test('wait for a blocked leader within peerTimeoutMs, and replace it once it is killed', async () => {
    const { leader, followers } = await startTolerant({ peerTimeoutMs: 120_000 });
    const { term } = await statusOf(leader);
    await leader.call('propose', ['block', 3500]);
    expect(await statusOf(leader)).toMatchObject({ role: 'leader', term });
    await leader.kill();
    await untilOneLeads(followers);
  });

  // To its peers, a blocked process looks like a failed machine: its connections stay open and silent.
  test('replace a leader that is silent for peerTimeoutMs, which then names that option', async () => {
    const { leader, followers } = await startTolerant();
    const path = join(temporaryDirectory(), 'release');
    const outcome = leader.call('propose', ['blockUntilFile', path]).catch((error: unknown) => error);
    await untilOneLeads(followers);
    writeFileSync(path, '');
    expect(await outcome).toMatchObject({ code: 'RAFT_PROPOSAL_DROPPED' });
    expect(await leader.call('warnings')).toContainEqual(
      expect.stringMatching(/lost leadership; .*if the transport has a peerTimeoutMs below \d+000, raise it/),
    );
  });
});
