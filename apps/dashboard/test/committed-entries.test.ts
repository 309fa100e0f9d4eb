// Whatever the user does, a lesson must not say anything false about a committed entry.
import { readFileSync } from 'node:fs';
import { seededRandom } from '@raft/core';
import { expect, it } from 'vitest';
import { seed } from '../../../tests/support/seed.js';
import { isLong } from '../../../tests/support/tier.js';
import { actionsFor } from '../src/playground/actions.js';
import { lessons } from '../src/playground/lessons.js';
import { Track } from '../src/playground/track.js';
import type { Intervention } from '../src/playground/track.js';
import { events } from '../src/words/events.en.js';

const folder = new URL('../../../packages/testkit/scenarios/', import.meta.url);
const scriptOf = (id: string): string =>
  readFileSync(new URL(`${lessons.find((lesson) => lesson.id === id)!.scenario}.txt`, folder), 'utf8');

/** Plays 100 frames beyond the last action, checks each explanation, and returns them all. */
function check(track: Track): string {
  track.frame(track.playScript() + 100);
  /** The term of each entry that any node has ever committed. */
  const committed = new Map<number, number>();
  const said = track.frames.map(({ view, facts }, at) => {
    const where = `frame ${at} after ${JSON.stringify(track.interventions)}`;
    const before = (id: string) => track.frames[at - 1]!.view.nodes.find((node) => node.id === id)!;
    const after = (id: string) => view.nodes.find((node) => node.id === id)!;
    for (const { log, commitIndex } of view.nodes)
      for (const { index, term } of log) if (index <= commitIndex) committed.set(index, term);
    const checked: typeof events = {
      ...events,
      countsOldTerm(leader, index, ...terms) {
        expect(Math.max(...view.nodes.map(({ commitIndex }) => commitIndex)), where).toBeLessThan(index);
        const text = events.countsOldTerm(leader, index, ...terms);
        // Every node that knew of the commit may have restarted since.
        expect(text, where).not.toContain('overwrite');
        return text;
      },
      drops(id, from, to) {
        const lost = before(id).log.filter(({ index, term }) => index >= from && committed.get(index) === term);
        expect(lost, where).toEqual([]);
        return events.drops(id, from, to);
      },
      commits(id, last, hasClient) {
        const { log, term } = after(id);
        const own = log.filter((entry) => entry.type === 'command' && entry.term === term);
        expect(hasClient, where).toBe(own.some(({ index }) => index > before(id).commitIndex && index <= last));
        return events.commits(id, last, hasClient);
      },
      givesUp(id) {
        expect(before(id).role, where).not.toBe('leader');
        return events.givesUp(id);
      },
    };
    return facts.map(({ say }) => say(checked)).join(' ');
  });
  return said.join('\n');
}

const play = (id: string, ...actions: Intervention[]): string => check(new Track(scriptOf(id), actions));

it('explains the rule for entries from earlier terms only while the entry is not committed', () => {
  expect(play('figure-8')).toContain('Entry 2 is now on a majority');
  expect(play('lost-entries', { at: 73, line: 'crash 2' })).not.toContain('Entry 4 is now on a majority');
});

it('explains the commit with which a leader removes itself', () => {
  const at = new Track(scriptOf('reads')).playScript();
  expect(play('reads', { at, line: 'change 1 remove 1' }).match(/node 1 commits it/g)?.length).toBeGreaterThan(2);
});

it.each(lessons)('the lesson $id stays true under random actions', ({ id }) => {
  const random = seededRandom(seed);
  const pick = <T>(all: readonly T[]): T | undefined => all[Math.floor(random() * all.length)];
  const lesson = new Track(scriptOf(id));
  const end = lesson.playScript();
  for (let run = 0; run < (isLong ? 200 : 4); run++) {
    let track = lesson;
    for (let actions = 0, at = Math.floor(random() * end); actions < 3; actions++) {
      const { view } = track.frame(at)!;
      at = Math.min(at, track.frames.length - 1);
      const selections = [
        undefined,
        ...view.nodes.map((node) => ({ type: 'node', id: node.id }) as const),
        ...view.messages.slice(0, 1).map((message) => ({ type: 'message', id: message.id }) as const),
      ];
      const action = pick(actionsFor(view, pick(selections)));
      if (action !== undefined) track = track.intervene(at, action.line);
      at += 1 + Math.floor(random() * 30);
    }
    check(track);
  }
});
