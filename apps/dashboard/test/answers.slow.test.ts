import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { lessons } from '../src/playground/lessons.js';
import { readLink, writeLink } from '../src/playground/link.js';
import { go, open, openQuestion, verdictOf } from '../src/playground/show.js';
import type { Playback } from '../src/playground/show.js';

const folder = new URL('../../../packages/testkit/scenarios/', import.meta.url);
const scripts = lessons.map(
  ({ scenario }) => [scenario, readFileSync(new URL(`${scenario}.txt`, folder), 'utf8')] as const,
);
const data = { scenarios: Object.fromEntries(scripts), rules: {} };

const visit = async (link: string): Promise<Playback> => open((await readLink(link))!, data)!;
const reload = async (show: Playback): Promise<Playback> => visit(await writeLink({ ...show, interventions: [] }));

it.each(lessons)('judges the answers of the lesson $id the same after a reload', async ({ id, questions }) => {
  for (const [offset, verdict] of ['right', 'wrong'].entries()) {
    let show = await visit(`#lesson=${id}`);
    for (const [question, { right }] of questions.entries()) {
      show = await reload(go(show, 5000));
      expect(openQuestion(show)).toBe(question);
      show = await reload({ ...show, answers: [...show.answers, (right + offset) % 3] });
      expect([openQuestion(show), verdictOf(show, question)]).toEqual([undefined, verdict]);
    }
  }
});

it('does not judge a question that a link has skipped', async () => {
  const { questions } = await visit('#lesson=figure-8');
  const skipped = await visit(`#lesson=figure-8&n=${questions[1]}`);
  const show = await reload({ ...skipped, answers: [...skipped.answers, 0] });
  expect([verdictOf(show, 0), verdictOf(show, 1)]).toEqual(['skipped', 'right']);
});
