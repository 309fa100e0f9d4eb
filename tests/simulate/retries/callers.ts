import { PartialFailureError } from '@raft/core';
import type { JobContext } from '@raft/core';
import type { InternalProposeOptions } from '@raft/core/internal';
import { MAX_UNACKNOWLEDGED } from '../../../packages/core/src/node/sessions/table.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { digest } from '../../../packages/testkit/src/simulator/shared/trace.js';
import { messageOf } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { checkOutcome } from './checks.js';
import { NEWEST } from './journal.js';
import type { Command } from './journal.js';
import type { Instance } from './member.js';
import type { World } from './world.js';

/** Longer than a run. */
const PATIENT_MS = 600_000;
/** Identical commands change their label this often, so that few unknown outcomes can hide a second application. */
const SAME_LABEL_MS = 100;

/** `besideJob` is a patient call that the node may not retry, because a job may be running. */
type Style = 'patient' | 'hurried' | 'aborted' | 'withoutRetry' | 'inJob' | 'besideJob';

/** One call of `propose` or `proposeMany`. */
export interface Call {
  readonly name: string;
  readonly instance: Instance;
  readonly style: Style;
  readonly commands: readonly Command[];
  /** The highest position in the journal that any caller had received when the call began. */
  readonly after: number;
  /** The instance's count when the call began. */
  readonly snapshotsInstalled: number;
  /** The world's version when the call began. */
  readonly activeVersion: number;
  /** How often the node has learned that a leader has appended one of the commands. */
  appends: number;
  /** Undefined while the call is pending, and forever if its process crashes. */
  outcomes?: readonly PromiseSettledResult<number>[];
}

/** Makes random calls on every running node until the faults end, and records their outcomes. */
export class Callers {
  readonly calls: Call[] = [];
  readonly #world: World;
  readonly #rng: Rng;
  #position = 0;

  constructor(world: World, rng: Rng) {
    this.#world = world;
    this.#rng = rng;
  }

  start(instance: Instance): void {
    const [world, rng] = [this.#world, this.#rng];
    if (world.profile.hasJobs) instance.node.whileLeader((context) => this.#job(instance, context));
    const next = (): void => {
      if (world.isCalm || !instance.isServing) return;
      this.callOnce(instance);
      const gapMs = rng.chance(0.3) ? 0 : rng.between(0, 3 * world.profile.gapMs);
      instance.process.setTimer(instance.process.now() + gapMs, next);
    };
    instance.process.run('arrival', next);
  }

  callOnce(instance: Instance): void {
    const rng = this.#rng;
    const style = rng.chance(0.7) ? 'patient' : rng.pick(['hurried', 'aborted', 'withoutRetry'] as const);
    this.#call(instance, style, rng.chance(0.3) ? rng.whole(2, 6) : 1);
  }

  /** Proposes more commands than one session holds, in one call or in many. */
  burst(instance: Instance): void {
    const size = this.#rng.whole(MAX_UNACKNOWLEDGED + 1, 1.5 * MAX_UNACKNOWLEDGED);
    const perCall = this.#rng.pick([size, size, 100, 3]);
    this.#world.count('bursts');
    for (let left = size; left > 0; left -= perCall) this.#call(instance, 'patient', Math.min(left, perCall));
  }

  isWaitingOn(instance: Instance): boolean {
    return this.calls.some((call) => call.instance === instance && call.outcomes === undefined);
  }

  async #job(instance: Instance, { signal }: JobContext): Promise<void> {
    const { process } = instance;
    instance.jobs++;
    while (!signal.aborted && !this.#world.isCalm) {
      this.#call(instance, 'inJob', this.#rng.whole(1, 2));
      await process.sleep(this.#rng.between(0, 100));
    }
    if (!signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve));
    process.defer(() => instance.jobs--);
  }

  #call(instance: Instance, style: Style, size: number): void {
    const [world, rng] = [this.#world, this.#rng];
    const { node, process, snapshotsInstalled } = instance;
    const name = `c${this.calls.length}`;
    const commands = Array.from({ length: size }, (_, at) => this.#drawCommand(instance, `${name}.${at}`));
    if (style === 'patient' && instance.jobs > 0) style = 'besideJob';
    const call: Call = {
      name,
      instance,
      style,
      commands,
      after: this.#position,
      snapshotsInstalled,
      activeVersion: world.activeVersion,
      appends: 0,
    };
    this.calls.push(call);
    instance.commandsProposed += size;
    world.note(() => `${node.id}  proposes ${name} (${style}, ${size}): ${commands.slice(0, 6).join(' ')}`);

    const abort = style === 'aborted' ? new AbortController() : undefined;
    if (abort !== undefined) process.setTimer(process.now() + rng.spread(0.2, 500), () => abort.abort());
    const options: InternalProposeOptions = {
      timeoutMs: style === 'hurried' ? rng.spread(5, 1000) : style === 'patient' ? PATIENT_MS : 3000,
      signal: abort?.signal,
      ...(style === 'withoutRetry' && { retry: false }),
      onAppended: () => void call.appends++,
    };
    const results =
      size === 1 ? node.propose(commands[0]!, options).then((one) => [one]) : node.proposeMany(commands, options);
    results
      .then(
        (values) => values.map((value) => ({ status: 'fulfilled', value }) as const),
        (reason: unknown) =>
          reason instanceof PartialFailureError
            ? (reason.outcomes as readonly PromiseSettledResult<number>[])
            : commands.map(() => ({ status: 'rejected', reason }) as const),
      )
      .then((outcomes) => this.#ended(call, outcomes))
      .catch((error: unknown) => world.violated(error));
  }

  #drawCommand({ version }: Instance, label: string): Command {
    const { agenda, profile } = this.#world;
    const rng = this.#rng;
    if (rng.chance(0.3)) return ['append', `same${Math.floor(agenda.now / SAME_LABEL_MS)}`];
    if (rng.chance(profile.slowShare)) return ['append', `${label}slow`];
    if (profile.versions.length > 0 && rng.chance(0.05)) return ['reject', label];
    return [version === NEWEST && rng.chance(0.2) ? 'appendNew' : 'append', label];
  }

  #ended(call: Call, outcomes: readonly PromiseSettledResult<number>[]): void {
    const world = this.#world;
    call.outcomes = outcomes;
    const texts = outcomes.map((one) => (one.status === 'fulfilled' ? one.value : messageOf(one.reason)));
    world.trace.fact(world.agenda.now * 1000, digest(texts.join()));
    world.note(() => `${call.instance.node.id}  ends ${call.name}: ${[...new Set(texts)].slice(0, 6).join('; ')}`);
    for (const [at, outcome] of outcomes.entries()) {
      checkOutcome(world, call, call.commands[at]!, outcome);
      if (outcome.status === 'fulfilled')
        this.#position = Math.max(this.#position, world.journal.link(outcome.value)!.position);
    }
  }
}
