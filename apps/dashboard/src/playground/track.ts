import { ScenarioPlayer } from '@raft/testkit';
import type { NodeView } from '@raft/testkit';
import { explainStep } from '../words/explain-step.js';
import type { Fact } from '../words/explain.js';
import { arrivals } from './step.js';
import type { Player, Step } from './step.js';

/** A user action, expressed as a scenario script line that runs after frame `at`. */
export interface Intervention {
  readonly at: number;
  readonly line: string;
}

/** A step, plus language-independent facts that explain it. */
export interface Frame extends Step {
  readonly facts: readonly Fact[];
}

const isQuiet = ({ facts }: Frame): boolean => facts.every((fact) => fact.isQuiet === true);

/** How many frames to search for the next noteworthy event. */
const HORIZON = 60;

/** Limits the frames after the end of a script or seed, to bound memory use. */
const MAX_FRAMES = 5000;

/** The longest election timeout in scenarios. */
const ELECTION_MS = 100;

/**
 * Runs a script on the Raft core lazily and keeps every frame, so stepping back is just an array lookup. Frame 0 is the
 * initial state. The same script and interventions always produce the same frames, so a URL can reproduce them.
 */
export class Track {
  readonly script: string;
  readonly interventions: readonly Intervention[];
  readonly frames: Frame[] = [];
  /** Why playback stopped: a script line failed, or the Raft core violated an invariant. */
  error: string | undefined;
  /** The thrown value that `error` describes. */
  cause: unknown;
  /** The number of the script's last frame, once it is known. */
  scriptEnd: number | undefined;
  readonly electionMs: number;
  readonly #player: Player;
  #isOver = false;

  /** Events come from `player` if it is given, and otherwise from `script`. */
  constructor(script: string, interventions: readonly Intervention[] = [], player?: Player) {
    this.script = script;
    this.interventions = interventions;
    this.#player = player ?? Object.assign(new ScenarioPlayer(script), { electionMs: ELECTION_MS });
    this.electionMs = this.#player.electionMs;
  }

  /** Returns the frame with this number, or the last frame if the track ends earlier. */
  frame(number: number): Frame | undefined {
    this.#playTo(number);
    return this.frames[Math.min(number, this.frames.length - 1)];
  }

  /** Plays the whole script, or to the last intervention. Returns the number of the last frame. */
  playScript(): number {
    const last = this.interventions.at(-1);
    if (last !== undefined) this.#playTo(last.at + 1);
    else while (this.scriptEnd === undefined && !this.hasEnded) this.#playTo(this.frames.length);
    return this.frames.length - 1;
  }

  /**
   * Returns the number of the next noteworthy frame, stopping at the end of the script. Past that point, routine events
   * such as heartbeats are skipped only if a noteworthy one follows within `HORIZON` frames.
   */
  next(from: number): number {
    const end = this.#isScript(from) ? (this.scriptEnd ?? 0) : from + HORIZON;
    for (let number = from + 1; number < end; number++) {
      const frame = this.frame(number);
      if (this.frames.length <= number) return this.frames.length - 1;
      if (frame !== undefined && !isQuiet(frame)) return number;
    }
    return this.#isScript(from) ? end : from + 1;
  }

  /** Like `next`, but searches backward. */
  previous(from: number): number {
    const end = this.#isScript(from - 1) ? 0 : from - HORIZON;
    for (let number = from - 1; number > end; number--) {
      const frame = this.frames[number];
      if (number === this.scriptEnd || frame === undefined || !isQuiet(frame)) return Math.max(0, number);
    }
    return this.#isScript(from - 1) ? 0 : Math.max(0, from - 1);
  }

  #isScript(number: number): boolean {
    return this.scriptEnd !== undefined && number < this.scriptEnd;
  }

  /** Returns a new track that matches this one up to frame `at` and then runs `line`. Throws if the line fails. */
  intervene(at: number, line: string): Track {
    const track = new Track(this.script, [...this.interventions.filter((one) => one.at < at), { at, line }]);
    track.#playTo(at + 1);
    if (track.error !== undefined) throw new Error(track.error);
    return track;
  }

  /** Whether the track can produce no more frames. */
  get hasEnded(): boolean {
    return this.#isOver || this.frames.length >= (this.scriptEnd ?? Number.POSITIVE_INFINITY) + MAX_FRAMES;
  }

  #playTo(number: number): void {
    while (this.frames.length <= number && !this.hasEnded) this.#playOne();
  }

  #playOne(): void {
    const at = this.frames.length - 1;
    const before = this.frames[at]?.view;
    const action = this.interventions.find((one) => one.at === at);
    try {
      const step = action === undefined ? this.#player.next() : this.#player.intervene(action.line);
      if (this.#player.isFree) this.scriptEnd ??= at;
      if (step === undefined) this.#isOver = true;
      else this.#keep(before, step);
    } catch (error) {
      this.#isOver = true;
      if (action === undefined) this.scriptEnd ??= at;
      this.cause = error;
      this.error = error instanceof Error ? error.message : String(error);
    }
  }

  /** Appends a frame. Its facts are computed lazily, because most frames are never displayed. */
  #keep(before: Step['view'] | undefined, step: Step): void {
    const at = this.frames.length;
    let facts: readonly Fact[] | undefined;
    const explain = (): readonly Fact[] => explainStep(before, step, (id) => this.#silentMs(id, at));
    this.frames.push({
      ...step,
      get facts() {
        return (facts ??= explain());
      },
    });
  }

  /** Returns how long the node had gone without hearing from a leader at frame `at`, in milliseconds. */
  #silentMs(id: string, at: number): number {
    const now = this.frames[at]?.view.now ?? 0;
    const since = this.frames.findLast(
      (frame, number) => number < at && (number === 0 || hearsLeader(frame, this.frames[number - 1]?.view, id)),
    );
    return now - (since?.view.now ?? now);
  }
}

/** Whether the node received a message from its leader, or restarted, in this frame. */
function hearsLeader({ event, view }: Frame, before: Step['view'] | undefined, id: string): boolean {
  const isOf = (one: Step['view'] | undefined): NodeView | undefined => one?.nodes.find((node) => node.id === id);
  const [old, node] = [isOf(before), isOf(view)];
  if (old?.state === 'down' && node?.state !== 'down') return true;
  return arrivals(event).some(({ message: { to, from, type } }) => {
    const isLeaders = type === 'appendEntries' || type === 'installSnapshot';
    return to === id && isLeaders && node?.leaderId === from;
  });
}
