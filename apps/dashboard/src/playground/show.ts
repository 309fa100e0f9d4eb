import type { PageData } from '../data.js';
import { lessons } from './lessons.js';
import type { Lesson } from './lessons.js';
import type { PageState } from './link.js';
import { recordConsensus, SeedPlayer } from './seed-player.js';
import type { Recording } from './seed-player.js';
import { questionFrames } from './story.js';
import { Track } from './track.js';
import type { Frame } from './track.js';

/** The immutable playback state: what is being played, and the current position. */
export interface Playback {
  readonly source: PageState['source'];
  readonly track: Track;
  readonly frame: number;
  readonly lesson: Lesson | undefined;
  /** The frames at which the lesson asks a question. Empty once the user has intervened. */
  readonly questions: readonly number[];
  /** The indexes of the answers that the user chose, or undefined for a question that a link has skipped. */
  readonly answers: readonly (number | undefined)[];
}

export const initialState: PageState = { source: { type: 'lesson', name: 'election' }, frame: 0, interventions: [] };

/** Starts playback at `place`. Returns undefined if the lesson or scenario does not exist. */
export function open(place: PageState, { scenarios }: PageData): Playback | undefined {
  const { source, interventions } = place;
  if (source.type === 'seed') return openRecording(place, recordConsensus(source));
  const lesson = source.type === 'lesson' ? lessons.find(({ id }) => id === source.name) : undefined;
  const script = source.type === 'script' ? source.text : scenarios[lesson?.scenario ?? source.name];
  // Check the type, because a name such as `constructor` resolves to an inherited property.
  if (typeof script !== 'string' || (source.type === 'lesson' && lesson === undefined)) return undefined;
  const track = new Track(script, interventions);
  track.playScript();
  const frame = place.frame ?? Math.max(0, track.frames.findIndex(isSplit));
  const questions = lesson === undefined || interventions.length > 0 ? [] : questionFrames(track, lesson);
  const { answers: chosen = [] } = place;
  const answers = questions
    .filter((at, number) => at < frame || number < chosen.length)
    .map((_, number) => chosen[number]);
  return go({ source, track, frame, lesson, questions, answers }, frame);
}

export function openRecording({ source, frame }: PageState, recording: Recording): Playback {
  const track = new Track('', [], new SeedPlayer(recording));
  const end = track.playScript();
  const show = { source, track, frame: 0, lesson: undefined, questions: [], answers: [] };
  return go(show, frame ?? (track.error === undefined ? 0 : end));
}

/** Whether this frame partitions the network. */
const isSplit = ({ event }: Frame): boolean => event.type === 'command' && event.line.startsWith('split');

/** Returns the index of the unanswered question at the current frame, if any. */
export function openQuestion({ questions, answers, frame }: Playback): number | undefined {
  return questions[answers.length] === frame ? answers.length : undefined;
}

/** Judges the answer to a question that is no longer open. */
export function verdictOf({ answers, lesson }: Playback, question: number): 'right' | 'wrong' | 'skipped' {
  if (answers[question] === undefined) return 'skipped';
  return answers[question] === lesson?.questions[question]?.right ? 'right' : 'wrong';
}

/** Seeks to a frame, stopping at the first unanswered question. */
export function go(show: Playback, frame: number): Playback {
  const limit = show.questions[show.answers.length] ?? Number.POSITIVE_INFINITY;
  const wanted = Math.max(0, Math.min(frame, limit));
  show.track.frame(wanted);
  return { ...show, frame: Math.min(wanted, show.track.frames.length - 1) };
}

export function next(show: Playback): Playback {
  return go(show, show.track.next(show.frame));
}

export function previous(show: Playback): Playback {
  return go(show, show.track.previous(show.frame));
}

/** Runs a script line against the cluster at the current frame. Throws if the line cannot be run. */
export function act(show: Playback, line: string): Playback {
  const track = show.track.intervene(show.frame, line);
  return { ...show, track, questions: [], answers: [], frame: show.frame + 1 };
}
