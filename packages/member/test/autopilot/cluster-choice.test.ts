import { describe, expect, it } from 'vitest';
import { chooseCluster, isDiscoveredCaller } from '../../src/autopilot/rules/cluster-choice.js';
import type { Report } from '../../src/autopilot/shared/report.js';
import { byAddress, report, survivor } from './reports.js';

const member = (id: string, cluster: string, rest: Partial<Report> = {}): Report =>
  survivor(id, cluster, { leaderAddress: `${id}:1`, ...rest });

/** What instance `z` chooses if it has discovered itself, `reports` and the addresses that have not responded yet. */
function choose(reports: Report[], pending: string[] = []): [string, boolean] | undefined {
  const responses = byAddress(...reports);
  const discovered = ['z:1', ...responses.keys(), ...pending];
  const choice = chooseCluster({ self: report('z'), discovered, responses, failed: new Set() });
  return choice && [choice.member.clusterUuid, choice.isCertain];
}

describe('chooseCluster', () => {
  it('joins the cluster that has a majority of the addresses, without waiting for the others', () => {
    const lookups = { discovered: ['a:1', 'b:1'] };
    expect(choose([member('a', 'own', lookups), member('b', 'own')], ['x:1'])).toEqual(['own', true]);
  });

  it('doubts the only other address if its cluster discovers other instances', () => {
    expect(choose([member('x', 'foreign', { discovered: ['v:1', 'w:1', 'x:1'] })])).toEqual(['foreign', false]);
    expect(choose([member('a', 'own', { discovered: ['a:1'] })])).toEqual(['own', true]);
  });

  it('does not join the first cluster that responds', () => {
    expect(choose([member('x', 'foreign', { discovered: ['z:1'] })], ['a:1', 'b:1'])).toBeUndefined();
  });

  it('waits if two clusters have as many addresses, or the larger one has no leader', () => {
    expect(choose([member('x', 'foreign'), member('a', 'own')])).toBeUndefined();
    expect(choose([member('x', 'foreign'), survivor('a', 'own'), survivor('b', 'own')])).toBeUndefined();
  });

  it.each([
    ['this instance', ['z:1'], true],
    ['most of the same addresses', ['a:1', 'b:1', 'c:1'], true],
    ['other addresses', ['a:1', 'x:1', 'y:1'], false],
  ])('is certain of a minority cluster only by its lookups, which return %s', (_, discovered, isCertain) => {
    expect(choose([member('a', 'one', { discovered }), report('b'), report('c')])).toEqual(['one', isCertain]);
  });
});

describe('an instance that calls but is not listed', () => {
  const seeds = ['a:1', 'b:1', 'z:1'];
  const foreign = ['x:1', 'y:1', 'z:1'];
  const self = report('z');

  it.each([
    ['has data and discovers this instance', survivor('x', 'old', { discovered: foreign }), true],
    ['discovers another address of this instance', survivor('x', 'old', { discovered: ['alias:1'] }), true],
    ['does not discover this instance', survivor('x', 'old', { discovered: ['x:1'] }), false],
    ['is empty and has the same seeds', report('x', { discovered: seeds }), true],
    ['is empty and has one stale record', report('x', { discovered: foreign }), false],
  ])('is judged by its lookups if it %s', (_, caller, counts) => {
    const responses = new Map([['alias:1', self]]);
    expect(isDiscoveredCaller(caller, { self, discovered: seeds, responses })).toBe(counts);
  });

  it('always counts if it has the log of the same cluster', () => {
    const candidates = { self: survivor('z', 'old'), discovered: [], responses: byAddress() };
    expect(isDiscoveredCaller(survivor('x', 'old'), candidates)).toBe(true);
  });

  it.each([
    [seeds, true],
    [foreign, false],
  ])('is joined immediately only if it discovers mostly the same addresses (%s)', (discovered, isCertain) => {
    const responses = byAddress(report('a'), report('b'), member('x', 'one', { discovered }));
    expect(chooseCluster({ self, discovered: seeds, responses, failed: new Set() })).toMatchObject({ isCertain });
  });
});
