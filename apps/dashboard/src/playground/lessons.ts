/** A lesson plays a scenario and pauses to ask questions. Its text is in `words/lessons.*.ts`, keyed by id. */
export interface Lesson {
  readonly id: LessonId;
  readonly scenario: string;
  readonly questions: readonly Question[];
}

export interface Question {
  /** The script line after which the question is asked. If empty, it is asked before the first event. */
  readonly after: string;
  /** The index of the correct answer. */
  readonly right: number;
}

export type LessonId = (typeof ids)[number];

const ids = [
  'election',
  'write',
  'lost-entries',
  'minority',
  'longer-log',
  'figure-8',
  'reads',
  'members',
  'snapshot',
  'forgotten-vote',
] as const;

const plans: Readonly<Record<LessonId, Omit<Lesson, 'id'>>> = {
  election: { scenario: 'election-quorum', questions: [{ after: 'deliver 2->1 voted', right: 1 }] },
  write: { scenario: 'commit-by-a-majority', questions: [{ after: 'deliver 1->2 append', right: 1 }] },
  'lost-entries': { scenario: 'append-conflict-is-replaced', questions: [{ after: 'heal', right: 2 }] },
  minority: { scenario: 'read-old-leader-in-the-minority', questions: [{ after: 'read 1 r1', right: 2 }] },
  'longer-log': { scenario: 'election-longer-log-of-an-older-term', questions: [{ after: '', right: 1 }] },
  'figure-8': {
    scenario: 'commit-figure-8-replaced',
    questions: [
      { after: 'deliver 2->1 appended', right: 1 },
      { after: 'heal', right: 0 },
    ],
  },
  reads: { scenario: 'read-needs-a-round', questions: [{ after: 'read 1 r', right: 0 }] },
  members: { scenario: 'joint-needs-both-majorities', questions: [{ after: 'deliver 6->1 appended', right: 1 }] },
  snapshot: { scenario: 'snapshot-to-a-lagging-follower', questions: [{ after: 'restart 3', right: 2 }] },
  'forgotten-vote': { scenario: 'wiped-node-does-not-vote', questions: [{ after: 'heal', right: 1 }] },
};

export const lessons: readonly Lesson[] = ids.map((id) => ({ id, ...plans[id] }));
