import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { scenarioPurpose } from '@raft/testkit/internal';
import { describe, expect, it } from 'vitest';
import { actionsFor, groupsIn, customScript } from '../src/playground/actions.js';
import { lessons } from '../src/playground/lessons.js';
import { readLink, writeLink } from '../src/playground/link.js';
import { act, go, next, open, openQuestion, previous } from '../src/playground/show.js';
import type { Playback } from '../src/playground/show.js';
import { Track } from '../src/playground/track.js';
import { languages } from '../src/words/language.js';
import { readRules } from '../scripts/rules.mjs';

const folder = fileURLToPath(new URL('../../../packages/testkit/scenarios/', import.meta.url));
const scenarios = Object.fromEntries(
  readdirSync(folder).map((file) => [file.replace('.txt', ''), readFileSync(folder + file, 'utf8')]),
);
const data = { scenarios, rules: {} };

function visit(source: Playback['source'], frame = 0): Playback {
  const show = open({ source, frame, interventions: [] }, data);
  if (show === undefined) throw new Error('unknown lesson or scenario');
  return show;
}

const rules = readRules();

/** Returns the explanation of each event in both languages. An unexplained event yields an empty string. */
function wordsOf({ frames }: Track): string[] {
  return frames.flatMap(({ facts }) => {
    for (const { rule } of facts)
      if (rule !== undefined && !(rule in rules))
        throw new Error(`the Raft core has no function named ${rule}; update the name in src/words/explain.ts`);
    return Object.values(languages).map(({ events }) => facts.map(({ say }) => say(events)).join(' '));
  });
}

describe('every scenario', () => {
  // Run all scenarios in a single CLI process.
  const program = fileURLToPath(new URL('../../../scripts/scenario.mjs', import.meta.url));
  const printed = execFileSync(process.execPath, [program, ...Object.keys(scenarios)], { encoding: 'utf8' });

  it.each(Object.entries(scenarios))('%s matches the CLI output and explains every event', (_, script) => {
    const track = new Track(script);
    track.playScript();
    expect(track.error).toBeUndefined();
    const played = track.frames.slice(0, (track.scriptEnd ?? 0) + 1);
    expect(printed).toContain(`${scenarioPurpose(script)}\n\n${played.map(({ text }) => text).join('\n')}\n`);
    expect(wordsOf(track).filter((text) => !/^(?!.*(undefined|NaN)).{4,}[.。]$/.test(text))).toEqual([]);
  });
});

describe('a lesson', () => {
  it.each(lessons)('$id pauses at each question until it is answered', ({ id, questions }) => {
    for (const { lessons: texts } of Object.values(languages)) {
      expect(texts[id].questions.length).toBe(questions.length);
      for (const [place, { right }] of questions.entries())
        expect(texts[id].questions[place]?.answers[right]).toBeDefined();
    }
    let show = visit({ type: 'lesson', name: id });
    for (const place of questions.keys()) {
      show = go(show, 5000);
      expect(openQuestion(show)).toBe(place);
      expect(next(show).frame).toBe(show.frame);
      show = { ...show, answers: [...show.answers, 0] };
    }
    expect(next(show).frame).toBeGreaterThan(show.frame);
  });

  it('on Figure 8 asks its question when an old entry is on a majority, then shows it being overwritten', () => {
    const { track, questions } = visit({ type: 'lesson', name: 'figure-8' });
    const at = questions[0] ?? -1;
    const said = track.frames[at]?.facts.map(({ say }) => say(languages.en.events)) ?? [];
    expect(said.join()).toContain('Entry 2 is now on a majority, but it is from term 2');
    const terms = track.frames[track.scriptEnd ?? 0]?.view.nodes.map(({ log }) =>
      log.map(({ term }) => term).join(' '),
    );
    expect(terms).toEqual(['1 3 5', '1 3 5', '1 3 5', '1 3 5', '1 3 5']);
    // The point of the lesson is that the entry was not committed, even though it was on a majority.
    expect(wordsOf(track).find((text) => text.includes('3 discards'))).toContain('never committed');
  });
});

describe('a custom cluster', () => {
  it('elects a leader, replicates a write, fails over and steps back', () => {
    let show = visit({ type: 'script', text: customScript([5], 7) });
    const leader = (): string | undefined =>
      show.track.frame(show.frame)?.view.nodes.find(({ role }) => role === 'leader')?.id;
    const press = (name: string): void => {
      const view = show.track.frame(show.frame)?.view as never;
      const action = actionsFor(view, { type: 'node', id: leader() ?? '1' }).find((one) => one.name === name);
      show = act(show, action?.line ?? '');
    };
    while (leader() === undefined) show = next(show);
    const [first, elected] = [leader(), show.frame];
    press('write');
    for (let steps = 0; steps < 30; steps++) show = next(show);
    expect(
      show.track.frame(show.frame)?.view.nodes.filter(({ log }) => log.at(-1)?.text === 'a').length,
    ).toBeGreaterThan(2);
    press('crash');
    while (leader() === undefined) show = next(show);
    expect(leader()).not.toBe(first);
    while (show.frame > elected) show = previous(show);
    expect(leader()).toBe(first);
  });

  it('ends when no more events are pending', () => {
    let show = visit({ type: 'script', text: 'voters 1 2\nelect 1' }, 3);
    for (const line of ['crash 1', 'crash 2']) show = act(show, line);
    // Step past the remaining in-flight messages, which are all lost.
    for (let steps = 0; steps < 9; steps++) show = next(show);
    expect(next(show).frame).toBe(show.frame);
    expect(show.track.hasEnded).toBe(true);
    expect(act(show, 'restart 1').track.hasEnded).toBe(false);
  });

  it('loses its leader when partitioned into three minorities', () => {
    let show = visit({ type: 'script', text: customScript([7], 3) });
    for (let steps = 0; steps < 60; steps++) show = next(show);
    const split = actionsFor(show.track.frame(show.frame)?.view as never, undefined).find(
      ({ name }) => name === 'splitInThree',
    );
    show = act(show, split?.line ?? '');
    for (let steps = 0; steps < 400; steps++) show = next(show);
    expect(show.track.frame(show.frame)?.view.nodes.map(({ role }) => role)).not.toContain('leader');
  });

  it('has no leader in a 3-3-3 partition until a majority is reconnected', () => {
    expect(groupsIn('3-3-3')).toEqual([3, 3, 3]);
    for (const text of ['', '0', '5-5', '3-x', '2.5']) expect(groupsIn(text)).toBeUndefined();
    const source = { type: 'script', text: customScript([3, 3, 3], 7) } as const;
    let show = open({ source, frame: undefined, interventions: [] }, data) as Playback;
    const frame = show.track.frame(show.frame);
    expect(frame?.view.nodes.map(({ role }) => role)).toContain('leader');
    expect(frame?.facts.map(({ say }) => say(languages.en.events)).join()).toContain(
      '1 2 3 | 4 5 6 | 7 8 9. Electing a leader or committing an entry requires a quorum of 5 of the 9 voters: no partition',
    );
    for (let steps = 0; steps < 200; steps++) show = next(show);
    expect(show.track.frame(show.frame)?.view.nodes.map(({ role }) => role)).not.toContain('leader');
    show = act(show, 'split 1,2,3,4,5');
    for (let steps = 0; steps < 200; steps++) show = next(show);
    const leader = show.track.frame(show.frame)?.view.nodes.find(({ role }) => role === 'leader');
    expect(Number(leader?.id)).toBeLessThan(6);
  });

  it('drops only the selected message', () => {
    const track = new Track('voters 1 2 3\nelect 1\npropose 1 x\npropose 1 y\n');
    const view = track.frame(track.playScript() - 1)?.view;
    const chosen = view?.messages.find(
      ({ message }) => message.type === 'appendEntries' && message.entries[0]?.index === 4,
    );
    const drop = actionsFor(view as never, { type: 'message', id: chosen?.id ?? 0 }).find(
      ({ name }) => name === 'drop',
    );
    const after = track.intervene(track.frames.length - 2, drop?.line ?? '').frames.at(-1)?.view;
    expect(after?.messages.map(({ id }) => id)).toEqual(
      view?.messages.flatMap(({ id }) => (id === chosen?.id ? [] : [id])),
    );
  });
});

describe('a link', () => {
  it.each([
    { source: { type: 'scenario', name: 'commit-figure-8' }, frame: 42, interventions: [] },
    { source: { type: 'lesson', name: 'reads' }, frame: 0, interventions: [{ at: 3, line: 'crash 1' }] },
    {
      source: { type: 'script', text: 'voters 1 2 3\nelect 1 # 选举' },
      frame: 9,
      interventions: [
        { at: 3, line: 'cut 1->2 2->1' },
        { at: 8, line: 'heal' },
      ],
    },
  ] as const)('round-trips the page state: $source', async (place) => {
    expect(await readLink(await writeLink(place))).toEqual(place);
  });

  it('to a frame past the end opens the last frame', () => {
    const { track, frame } = visit({ type: 'scenario', name: 'read-needs-a-round' }, 1e9);
    expect(frame).toBe(track.frames.length - 1);
  });

  it('without a valid source is rejected', async () => {
    for (const hash of ['', '#', '#n=4', '#p=%%%', '#p=AAAA']) expect(await readLink(hash)).toBeUndefined();
  });
});
