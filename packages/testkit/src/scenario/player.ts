import { play, ScriptState } from './commands.js';
import type { ScenarioEvent } from './commands.js';
import { describeStep } from './journal.js';
import { steps } from './run.js';
import type { ScenarioStep } from './run.js';
import { viewCluster } from './view.js';
import type { ClusterView } from './view.js';

/** An event and its result. */
export interface PlayedStep extends ScenarioStep {
  /** The cluster state after the event. */
  readonly view: ClusterView;
  /** A one-line description of the event. */
  readonly text: string;
}

/**
 * Plays a scenario script interactively, one event at a time. Playback is deterministic: the same script with the same
 * interventions at the same events produces the same cluster state. To step backward, create a new player and replay
 * fewer events.
 */
export class ScenarioPlayer {
  readonly #state = new ScriptState();
  #script: Iterator<ScenarioStep, void> | undefined;
  #future: Iterator<ScenarioEvent, void> | undefined;
  #view: ClusterView | undefined;

  constructor(script: string) {
    this.#script = steps(this.#state, script);
  }

  /** Whether the script has ended, or an intervention has ended it. */
  get isFree(): boolean {
    return this.#script === undefined;
  }

  /**
   * Plays the next event of the script. Once the script has ended, delivers the oldest message or, if there is none,
   * advances to the next deadline. Returns undefined if no events remain. Throws `ScenarioError` if a script line
   * fails.
   */
  next(): PlayedStep | undefined {
    this.#forgetLost();
    const step = this.#script?.next();
    if (step !== undefined && step.done !== true) return this.#played(step.value);
    this.#script = undefined;
    this.#future ??= this.#state.cluster.run();
    const { value: event } = this.#future.next();
    if (event !== undefined) return this.#played({ line: undefined, event });
    this.#future = undefined;
    return undefined;
  }

  /** Abandons the script and runs one command, such as `crash 1`. Throws an Error if the command cannot be run. */
  intervene(line: string): PlayedStep {
    this.#script = undefined;
    this.#future = undefined;
    this.#forgetLost();
    for (const event of play(this.#state, line)) void event;
    return this.#played({ line: undefined, event: { type: 'command', line } });
  }

  #forgetLost(): void {
    if (this.#state.isSetUp) this.#state.cluster.network.lost = [];
  }

  #played(step: ScenarioStep): PlayedStep {
    const view = viewCluster(this.#state.cluster);
    const text = describeStep(this.#view, step, view);
    this.#view = view;
    return { ...step, view, text };
  }
}
