import { secondVersion } from '../../consensus/extensions/version-pairs.js';
import type { Logger } from '../../logger.js';
import type { MachineTraits } from './traits.js';

const SEE = 'see docs/library/state-machines.md#wrappers';

/** Counts the batches that all definitions have applied. It reveals a definition behind a wrapper that hides its traits. */
export const definitionBatches: { count: number } = { count: 0 };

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
        'the wrapper of the state machine forwards each method, so a restart reruns old commands with the current code, and a reused instance is not detected; use spread syntax instead, as in { ...machine, apply }',
      );
    if (lost.includes('limitedDigest') && autoCheck === undefined)
      problems.push(
        'the automatic check is off, because a wrapper replaces snapshot or digest; keep both methods, or set autoCheck to true or false',
      );
    if (ignoredMethods.length > 0)
      problems.push(
        `ignoring ${ignoredMethods.join(' and ')} in the definition of the state machine; add methods with spread syntax, as in { ...machine, ${ignoredMethods.join(', ')} }`,
      );
    if (problems.length > 0) this.#warn(problems.join('; also, '));
  }

  /** A definition has applied commands whose names the node cannot see. */
  commandsHidden(commandVersion: number = 0): void {
    // Next to the key-value store, the application's version is the second of a pair.
    if (commandVersion > 0 && secondVersion(commandVersion) !== 0) return;
    this.#warn(
      'the wrapper of the state machine hides the names of its commands, so a new command would stop the members that lack it during a rolling deploy; keep the codec with spread syntax, as in { ...machine, apply }, or guard new commands with commandVersions',
    );
  }

  #warn(problem: string): void {
    const warned = warnedByTransport.get(this.#given.transport) ?? new Set();
    if (warned.has(problem)) return;
    warnedByTransport.set(this.#given.transport, warned.add(problem));
    this.#logger('warn', `${problem}; ${SEE}`, { event: 'state_machine_unprotected' });
  }
}
