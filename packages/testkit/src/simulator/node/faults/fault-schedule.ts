import type { Agenda } from '../../shared/agenda.js';
import { Dice } from '../../shared/dice.js';
import { strike } from './faults.js';
import type { Fault, FaultScene } from './scene.js';
import type { PlannedFault, Profile } from '../profile.js';

interface Struck {
  readonly number: number;
  readonly fault: Fault;
}

interface Scene extends FaultScene {
  readonly agenda: Agenda;
  readonly profile: Profile;
  note(text: () => string): void;
}

/** Injects the planned faults at their time, and undoes them. */
export class FaultSchedule {
  readonly #scene: Scene;
  #inProgress: Struck[] = [];

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  /** Schedules the faults whose numbers are in `only`; undefined: all. */
  plan(only: readonly number[] | undefined): void {
    const { agenda, profile } = this.#scene;
    profile.faults.forEach((planned, number) => {
      if (only === undefined || only.includes(number)) agenda.at(planned.atMs, () => this.#strike(planned, number));
    });
  }

  endAll(): void {
    for (const struck of this.#inProgress) this.#end(struck);
  }

  #strike({ name, lastsMs, seed }: PlannedFault, number: number): void {
    const scene = this.#scene;
    const fault = strike(name, scene, new Dice(seed));
    if (fault === undefined) return;
    scene.note(() => `** fault ${number}: ${fault.description}`);
    scene.coverage.struck(name, scene.profile.features);
    const struck = { number, fault };
    this.#inProgress.push(struck);
    scene.agenda.after(lastsMs, () => this.#end(struck));
  }

  #end(struck: Struck): void {
    if (!this.#inProgress.includes(struck)) return;
    this.#inProgress = this.#inProgress.filter((other) => other !== struck);
    this.#scene.note(() => `** no more fault ${struck.number}: ${struck.fault.description}`);
    struck.fault.undo();
  }
}
