import type { PageData } from '../data.js';
import { lessons } from './lessons.js';
import type { Lesson } from './lessons.js';
import type { Place } from './link.js';
import { recordConsensus, SeedPlayer } from './seed-player.js';
import type { Recording } from './seed-player.js';
import { questionFrames } from './story.js';
import { Track } from './track.js';
import type { Frame } from './track.js';

/** What is played, and how far. Every change makes a new one. */
export interface Show {
  readonly source: Place['source'];
  readonly track: Track;
  readonly frame: number;
  readonly lesson: Lesson | undefined;
  /** The frames at which the lesson asks; empty once somebody has taken part. */
  readonly questions: readonly number[];
  /** The places of the answers that were chosen. */
  readonly answers: readonly number[];
}

export const firstPlace: Place = { source: { type: 'lesson', name: 'election' }, frame: 0, interventions: [] };

/** Undefined if there is no such lesson or scenario. */
export function open(place: Place, { scenarios }: PageData): Show | undefined {
  const { source, interventions } = place;
  if (source.type === 'seed') return openRecording(place, recordConsensus(source));
  const lesson = source.type === 'lesson' ? lessons.find(({ id }) => id === source.name) : undefined;
  const script = source.type === 'script' ? source.text : scenarios[lesson?.scenario ?? source.name];
  // A name such as `constructor` finds something in every object.
  if (typeof script !== 'string' || (source.type === 'lesson' && lesson === undefined)) return undefined;
  const track = new Track(script, interventions);
  track.playScript();
  const frame = place.frame ?? Math.max(0, track.frames.findIndex(isSplit));
  const questions = lesson === undefined || interventions.length > 0 ? [] : questionFrames(track, lesson);
  // A link to a later moment comes from a reader who has answered.
  const answers = questions.filter((at) => at < frame).map((_, place) => lesson?.questions[place]?.right ?? 0);
  return go({ source, track, frame, lesson, questions, answers }, frame);
}

export function openRecording({ source, frame }: Place, recording: Recording): Show {
  const track = new Track('', [], new SeedPlayer(recording));
  const end = track.playScript();
  const show = { source, track, frame: 0, lesson: undefined, questions: [], answers: [] };
  return go(show, frame ?? (track.error === undefined ? 0 : end));
}

/** Where a cluster that falls apart does so. */
const isSplit = ({ event }: Frame): boolean => event.type === 'command' && event.line.startsWith('split');

/** The question that waits for an answer at this frame. */
export function openQuestion({ questions, answers, frame }: Show): number | undefined {
  return questions[answers.length] === frame ? answers.length : undefined;
}

/** Goes to a frame, but not past a question that has no answer yet. */
export function go(show: Show, frame: number): Show {
  const limit = show.questions[show.answers.length] ?? Number.POSITIVE_INFINITY;
  const wanted = Math.max(0, Math.min(frame, limit));
  show.track.frame(wanted);
  return { ...show, frame: Math.min(wanted, show.track.frames.length - 1) };
}

export function next(show: Show): Show {
  return go(show, show.track.next(show.frame));
}

export function previous(show: Show): Show {
  return go(show, show.track.previous(show.frame));
}

/** Does something to the cluster as it is at this frame. Throws an Error if that is impossible. */
export function act(show: Show, line: string): Show {
  const track = show.track.intervene(show.frame, line);
  return { ...show, track, questions: [], answers: [], frame: show.frame + 1 };
}
