import { simulateCore } from '@raft/testkit/internal';
import { describe, expect, it } from 'vitest';
import { pageLink } from '../../../packages/testkit/src/simulator/batch/report.js';
import { readLink, writeLink } from '../src/playground/link.js';
import { SeedPlayer } from '../src/playground/seed-player.js';
import { next, open, previous } from '../src/playground/show.js';
import type { Playback } from '../src/playground/show.js';
import { Track } from '../src/playground/track.js';
import { languages } from '../src/words/language.js';
import { guaranteeFor } from '../src/words/guarantees.js';

function visit(seed: number, nodes?: number, frame?: number): Playback {
  const show = open({ source: { type: 'seed', seed, nodes }, frame, interventions: [] }, { scenarios: {}, rules: {} });
  if (show === undefined) throw new Error('failed to open the seed');
  return show;
}

describe('a simulator seed', () => {
  it('matches the CLI output and explains every event', () => {
    const printed = simulateCore({ seed: 8123, nodes: 3, log: true }).log;
    const { frames, error } = visit(8123, 3).track;
    expect(error).toBeUndefined();
    const lines = frames.flatMap(({ text }) => (text === '' ? [] : text.split('\n')));
    expect(lines.length).toBeGreaterThan(1000);
    expect(printed.slice(0, lines.length)).toEqual(lines);
    for (const { events } of Object.values(languages)) {
      const said = frames.map(({ facts }) => facts.map(({ say }) => say(events)).join(' '));
      expect(said.filter((text) => !/^(?!.*(undefined|NaN)).{4,}[.。]$/.test(text))).toEqual([]);
    }
  });

  it('starts at frame 0 and steps forward and back', () => {
    const first = visit(5);
    expect(first.frame).toBe(0);
    const second = next(first);
    expect(second.frame).toBeGreaterThan(0);
    expect(previous(second).frame).toBe(0);
    expect(visit(5, undefined, 60).frame).toBe(60);
  });

  it('round-trips through a link with its node count and frame', async () => {
    for (const nodes of [undefined, 7]) {
      const place = { source: { type: 'seed', seed: 8123, nodes }, frame: 0, interventions: [] } as const;
      expect(await readLink(await writeLink(place))).toEqual(place);
    }
    // The link that the CLI prints for a failed seed has no frame number, so the page opens it at the failure.
    const printed = pageLink({ level: 'core', seed: 8123, nodes: 5 }, [0, 3]);
    const source = { seed: 8123, nodes: 5, faults: [0, 3] };
    expect(await readLink(printed)).toMatchObject({ source, frame: undefined });
    expect(await readLink('#seed=x')).toBeUndefined();
  });

  it('names the guarantee that a failed check protects', () => {
    const failure = Object.assign(new Error('any wording'), { guarantee: 'currentTermCommit' });
    const track = new Track('', [], new SeedPlayer({ steps: [], failure, electionMs: 1 }));
    track.frame(0);
    expect(guaranteeFor(track.cause, 'en')).toContain('replicas only for entries from its current term');
    expect(guaranteeFor({ guarantee: 'oneVotePerTerm' }, 'zh')).toContain('只有一票');
    expect(guaranteeFor(new Error('2 votes for 1 and 3 in term 4'), 'en')).toBeUndefined();
  });
});
