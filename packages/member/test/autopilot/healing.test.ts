import { describe, expect, it } from 'vitest';
import { bestSurvivor, votersInDoubt } from '../../src/autopilot/healing.js';
import { report, survivor } from './reports.js';

describe('bestSurvivor', () => {
  it('prefers the later term to the longer log, as an election does', () => {
    const instances = [report('a'), survivor('b', 'old', { lastIndex: 12 }), survivor('c', 'old', { lastTerm: 3 })];
    expect(bestSurvivor(instances)?.id).toBe('c');
  });

  it('prefers the later cluster, whatever its term', () => {
    const instances = [survivor('a', 'old', { lastTerm: 9 }), survivor('b', 'healed', { lastIndex: 1000 })];
    expect(bestSurvivor(instances)?.id).toBe('b');
  });
});

describe('votersInDoubt', () => {
  const inDoubt = (voters: string, outgoing: string, gone: string, founders: string) =>
    votersInDoubt({ voters: voters.split(''), outgoing: outgoing.split('') }, new Set(gone), founders.split(''));

  it('finds the majority lost once the voters that are not gone are at most half', () => {
    expect(inDoubt('abc', '', 'bc', 'a')).toBeUndefined();
    expect(inDoubt('abcd', '', 'cd', 'a')).toBeUndefined();
    expect(inDoubt('abc', '', 'c', 'a')).toEqual(['b']);
  });

  it('leaves founders that are a majority to an election', () => {
    expect(inDoubt('abc', '', 'c', 'ab')).toEqual([]);
  });

  it('needs one set of a joint configuration to be lost, and neither to have a majority without the founders', () => {
    expect(inDoubt('ade', 'abc', 'de', 'ab')).toBeUndefined();
    expect(inDoubt('ade', 'abc', 'de', 'a')).toEqual(['b', 'c']);
  });
});
