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
  const falsehoods: string[] = [];
  const said = track.frames.map(({ view, facts }, at) => {
    const before = (id: string) => track.frames[at - 1]!.view.nodes.find((node) => node.id === id)!;
    const after = (id: string) => view.nodes.find((node) => node.id === id)!;
    const judge = (text: string, isFalse: boolean): string => {
      if (isFalse) falsehoods.push(`seed ${seed}, frame ${at} after ${JSON.stringify(track.interventions)}: ${text}`);
      return text;
    };
    for (const { log, commitIndex } of view.nodes)
      for (const { index, term } of log) if (index <= commitIndex) committed.set(index, term);
    const checked: typeof events = {
      ...events,
      countsOldTerm(leader, index, ...terms) {
        const text = events.countsOldTerm(leader, index, ...terms);
        // The text must hold even if every node that knew of a commit has restarted since.
        return judge(text, text.includes('overwrite') || view.nodes.some(({ commitIndex }) => commitIndex >= index));
      },
      drops(id, from, to) {
        const isCommitted = before(id).log.some(({ index, term }) => index >= from && committed.get(index) === term);
        return judge(events.drops(id, from, to), isCommitted);
      },
      commits(id, last, hasClient) {
        const { log, term } = after(id);
        const own = log.filter((entry) => entry.type === 'command' && entry.term === term);
        const responds = own.some(({ index }) => index > before(id).commitIndex && index <= last);
        return judge(events.commits(id, last, hasClient), hasClient !== responds);
      },
      givesUp: (id) => judge(events.givesUp(id), before(id).role === 'leader'),
    };
    return facts.map(({ say }) => say(checked)).join(' ');
  });
  expect(falsehoods).toEqual([]);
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
  for (let run = 0; run < (isLong ? 20 : 2); run++) {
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
