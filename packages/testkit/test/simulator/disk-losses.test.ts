import { EntryType } from '@raft/core';
import { encodeConfiguration } from '@raft/core/consensus';
import type { Configuration, NodeId } from '@raft/core';
import { describe, expect, it } from 'vitest';
import { Content, noMembers } from '../../src/simulator/shared/content.js';
import { DiskLosses } from '../../src/simulator/shared/disk-losses.js';
import { Ledger } from '../../src/simulator/shared/ledger.js';

const initial: Configuration = { ...noMembers, voters: ['1', '2', '3'] };
const recorded: Configuration = { ...initial, stores: { 1: 'store 1', 2: 'store 2', 3: 'store 3' } };
const removing3: Configuration = { ...recorded, voters: ['1', '2'], outgoing: initial.voters };

function logOf(...configurations: Configuration[]): Content {
  const log = new Content();
  log.entries = configurations.map((one, position) => ({
    index: position + 1,
    term: 1,
    type: EntryType.configuration,
    data: encodeConfiguration(one),
  }));
  return log;
}

/** Three voters that have committed their store ids. `log` is the log of node 1. */
function cluster({ log = logOf(initial, recorded), wiped = [] }: { log?: Content; wiped?: NodeId[] }): DiskLosses {
  const committed = logOf(initial, recorded);
  const ledger = new Ledger();
  ledger.commit(1, committed.entries, () => true);
  return new DiskLosses(ledger, initial, () =>
    initial.voters.map((id) => ({
      id,
      lostStores: wiped.includes(id) ? [`store ${id}`] : [],
      hasCorruptSnapshot: false,
      logs: wiped.includes(id) ? [] : [id === '1' ? log : committed],
    })),
  );
}

describe('the loss of a simulated disk', () => {
  it('is withheld only from a majority, and only while a node has never learned their store ids', () => {
    expect(cluster({ log: logOf(initial) }).isSurvivable('3')).toBe(true);
    const losses = cluster({ log: logOf(initial), wiped: ['2'] });
    expect(losses.isSurvivable('3')).toBe(false);
    expect(losses.isSurvivable('not a member')).toBe(true);
  });

  it('is allowed if a later configuration has dropped the store id', () => {
    const log = logOf(initial, recorded, { ...removing3, stores: {} });
    expect(cluster({ log, wiped: ['2'] }).isSurvivable('3')).toBe(true);
  });

  it('excuses a stalled cluster only if a committed or pending configuration has no quorum', () => {
    const log = logOf(initial, recorded, removing3);
    expect(cluster({ wiped: ['2'] }).hasQuorum()).toBe(true);
    expect(cluster({ wiped: ['2', '3'] }).hasQuorum()).toBe(false);
    expect(cluster({ log, wiped: ['3'] }).hasQuorum()).toBe(true);
    expect(cluster({ log, wiped: ['2'] }).hasQuorum()).toBe(false);
  });

  it('is repeated only if all founders could restart without store ids', () => {
    expect(cluster({ wiped: ['1', '2', '3'] }).wouldFoundAgain('2', logOf(initial))).toBe(true);
    expect(cluster({ wiped: ['1', '2', '3'] }).wouldFoundAgain('2', logOf(initial, recorded))).toBe(false);
    expect(cluster({ wiped: ['2', '3'] }).wouldFoundAgain('2', logOf(initial))).toBe(false);
  });
});
