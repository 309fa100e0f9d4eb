import { secondVersion } from '../../consensus/extensions/version-pairs.js';
import type { Logger } from '../../logger.js';
import type { MachineTraits } from './traits.js';

const SEE = 'See docs/library/state-machines.md#wrappers';

/** Rises whenever a definition encodes or applies commands, which reveals a definition that a wrapper hides. */
export const definitionCalls: { count: number } = { count: 0 };

/** Thousands of groups can share a transport, and the same code usually configures all of them. */
const warnedByTransport = new WeakMap<object, Set<string>>();

/** The node's options, as the application gave them. */
interface Given {
  readonly transport: object;
  readonly stateMachine: { readonly appliedIndex?: unknown };
  readonly autoCheck?: boolean | undefined;
}

/** Says once which protections a state machine lacks, and how to get them. */
export class MachineWarnings {
  readonly #given: Given;
  readonly #logger: Logger;

  constructor(given: Given, logger: Logger) {
    this.#given = given;
    this.#logger = logger;
  }

  atStart({ lost = [], ignoredMethods = [] }: MachineTraits): void {
    const { autoCheck, stateMachine } = this.#given;
    const problems: string[] = [];
    if (lost.includes('avoidsReplay') && stateMachine.appliedIndex === undefined)
      problems.push(
        'A restart reruns old commands with the current code, and a reused instance is not detected, because the state machine only forwards to a definition. Use spread syntax instead, as in { ...machine, apply }, but first add any state of the wrapper itself to snapshot and restore, or the next stop will lose it.',
      );
    if (lost.includes('limitedDigest') && autoCheck === undefined)
      problems.push(
        'The automatic check is off, because a wrapper has its own snapshot or digest method. Set autoCheck to true if equal states have equal digests, and otherwise to false.',
      );
    if (ignoredMethods.length > 0)
      problems.push(
        `A definition ignores ${ignoredMethods.join(' and ')}. Add methods with spread syntax, as in { ...machine, ${ignoredMethods.join(', ')} }.`,
      );
    if (problems.length > 0) this.#warn(problems.join(' '));
  }

  /** A definition has received commands whose names the node cannot see. */
  commandsHidden(commandVersion: number = 0): void {
    // Next to the key-value store, the application's version is the second of a pair.
    if (commandVersion > 0 && secondVersion(commandVersion) !== 0) return;
    this.#warn(
      "A wrapper hides the names of its commands, so a new command would stop the members that lack it during a rolling deploy. Use the definition's own codec and commands, or guard new commands with commandVersions.",
    );
  }

  #warn(problem: string): void {
    const warned = warnedByTransport.get(this.#given.transport) ?? new Set();
    if (warned.has(problem)) return;
    warnedByTransport.set(this.#given.transport, warned.add(problem));
    this.#logger('warn', `the state machine is not fully protected. ${problem} ${SEE}`, {
      event: 'state_machine_unprotected',
    });
  }
}
