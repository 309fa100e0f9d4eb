import { InvalidArgumentError } from '@raft/core';
import type { ReadLevel } from '@raft/core';
import { isQueryMistake } from '@raft/core/internal';
import { checkExactlyOnce } from '../../../checker/exactly-once.js';
import { checkLogOrder } from '../../../checker/log-order.js';
import { checkSequential } from '../../../checker/sequential.js';
import type { PlacedOperation, Write } from '../../../checker/sequential.js';
import type { StateMachineSuiteOptions } from '../../../state-machine-suite/index.js';
import { describe } from '../../../values.js';
import type { Application } from './application.js';
import { SimulatedClient } from './caller.js';
import type { LoadScene, Outcome } from './caller.js';
import type { AppliedCommand } from '../checks/invariants.js';
import { replay } from '../cluster/machine.js';
import type { Machine } from '../cluster/machine.js';
import type { NodeMember } from '../cluster/member.js';
import { encodeFor, MACHINE_TAG, tagged, TaggedMachine, tagOf } from './tagged.js';
import type { PlacedResult } from './tagged.js';
import { must } from '../../shared/violation.js';
import { withWallClock } from './wall-clock.js';

/** The state machine under test, with commands and queries for it. These are the state machine suite's options. */
export type OwnMachine = Pick<
  StateMachineSuiteOptions<unknown, unknown, unknown, unknown>,
  'create' | 'commands' | 'queries'
>;

/** A command that a client sent to a node. */
interface SubmittedCommand {
  readonly tag: number;
  readonly operation: PlacedOperation;
  readonly end: 'done' | 'no' | 'unknown';
  /** Description of the result that the client received, or undefined if none arrived. */
  readonly received: string | undefined;
}

/**
 * Replicates any state machine. The check replays the log on a new machine and compares its results with those that
 * clients received.
 */
export class OwnApplication implements Application {
  readonly own: OwnMachine;
  readonly submitted: SubmittedCommand[] = [];
  /** Linearizable and lease reads. */
  readonly reads: PlacedOperation[] = [];
  #tags = 0;

  constructor(own: OwnMachine) {
    this.own = own;
  }

  createMachine(now = (): number => 0): Machine {
    return withWallClock(new TaggedMachine(this.own.create()), now);
  }

  createClient(...[name, rng, scene]: Parameters<Application['createClient']>): SimulatedClient {
    return new OwnMachineClient(this, name, rng, scene);
  }

  get keepsResults(): boolean {
    return this.own.create().resultCodec !== undefined;
  }

  nextTag(): number {
    return ++this.#tags;
  }

  /** Returns what a client proposes for one of the commands. */
  withTag(tag: number, command: unknown): Uint8Array {
    return tagged(tag, encodeFor(this.own.create(), command));
  }

  protected tagOf(command: Uint8Array): number {
    return tagOf(command);
  }

  describe(value: unknown): string {
    return describe(value);
  }

  async contents(machine: Machine): Promise<string> {
    return (await answers(machine, this.own.queries)).join(', ');
  }

  async check({ placed }: LoadScene, applied: readonly AppliedCommand[]): Promise<void> {
    const byTag = new Map(applied.map((one) => [this.tagOf(one.command), one]));
    const problems = checkExactlyOnce(
      this.submitted.map(({ tag, end }) => ({ name: `command ${tag}`, end: end === 'unknown' ? 'maybe' : end })),
      applied.flatMap(({ command }) => (this.tagOf(command) === MACHINE_TAG ? [] : `command ${this.tagOf(command)}`)),
    );
    must(problems.length === 0, () => `not exactly once: ${problems.join('; ')}`);
    for (const { tag, received, operation } of this.submitted) {
      const result = describe(byTag.get(tag)?.result);
      must(
        received === undefined || received === result,
        () => `${operation.client} received ${received} for ${operation.value}, but the machines returned ${result}`,
      );
    }
    const writes = await this.#replay(applied);
    const calls = this.submitted.flatMap(({ tag, operation }): PlacedOperation[] => {
      const index = byTag.get(tag)?.index;
      return index === undefined ? [] : [{ ...operation, index }];
    });
    const misplaced = checkLogOrder([...calls, ...this.reads], writes);
    must(misplaced.length === 0, () => `not linearizable: ${misplaced.join('; ')}`);
    const stale = checkSequential(placed, writes);
    must(stale.length === 0, () => `not sequentially consistent: ${stale.join('; ')}`);
  }

  /**
   * Replays the log on a new state machine, which must return the same results. Returns each change in a query's result
   * as a write at the log index where it occurred.
   */
  async #replay(applied: readonly AppliedCommand[]): Promise<Write[]> {
    const machine = this.createMachine();
    const present = await answers(machine, this.own.queries);
    const writes = present.map((value, query): Write => ({ index: 0, key: `query ${query}`, value }));
    await replay(machine, applied, async ({ index, result }, again) => {
      must(
        describe(again) === describe(result),
        () => `replayed on a new machine, the command at ${index} gives ${describe(again)}, not ${describe(result)}`,
      );
      (await answers(machine, this.own.queries)).forEach((value, query) => {
        if (value === present[query]) return;
        present[query] = value;
        writes.push({ index, key: `query ${query}`, value });
      });
    });
    return writes;
  }
}

export class OwnMachineClient extends SimulatedClient {
  readonly #application: OwnApplication;

  constructor(application: OwnApplication, ...rest: ConstructorParameters<typeof SimulatedClient>) {
    super(...rest);
    this.#application = application;
  }

  protected once(member: NodeMember, client: string): Promise<unknown> {
    const kind = this.rng.random();
    if (kind < 0.6) return this.lastWrite(member, client);
    if (kind < 0.75) return this.lastRead(member, client);
    return this.#readAtSomeLevel(client);
  }

  async lastWrite(member: NodeMember, client: string = this.name): Promise<Outcome<unknown>> {
    const { own, submitted } = this.#application;
    const position = this.rng.whole(0, own.commands.length - 1);
    const tag = this.#application.nextTag();
    const command = this.#application.withTag(tag, own.commands[position]);
    const call = this.scene.tick();
    const outcome = await this.propose(member, command);
    const now = this.scene.tick();
    const operation: PlacedOperation = {
      client,
      op: 'set',
      key: 'machine',
      value: `command ${tag} (commands[${position}])`,
      call,
      return: outcome.end === 'unknown' ? null : now,
      outcome: outcome.end === 'done' ? 'ok' : outcome.end === 'no' ? 'fail' : 'unknown',
    };
    if (outcome.end === 'done') this.learned((outcome.value as PlacedResult).index);
    const received = outcome.end === 'done' ? describe(outcome.value) : undefined;
    submitted.push({ tag, operation, end: outcome.end, received });
    this.scene.history.push(operation);
    this.scene.note(() => `   ${JSON.stringify(operation)}`);
    return outcome;
  }

  override async read(member: NodeMember, query: unknown, level?: ReadLevel): Promise<Outcome<unknown>> {
    try {
      const outcome = await super.read(member, query, level);
      // The options of the read are valid, so this error is the query's. Any other `RaftError` may be the node's.
      if (outcome.end === 'no' && outcome.error instanceof InvalidArgumentError) throw outcome.error;
      return outcome;
    } catch (error) {
      // The replay must throw this error too.
      return { end: 'done', value: thrown(error) };
    }
  }

  async lastRead(
    member: NodeMember,
    client: string = this.name,
    level: 'linearizable' | 'lease' = 'linearizable',
  ): Promise<Outcome<unknown>> {
    const { key, query } = this.#chooseQuery();
    const call = this.scene.tick();
    const outcome = await this.read(member, query, level);
    if (outcome.end !== 'done') return outcome;
    const output = describe(outcome.value);
    const operation = { client, op: 'get', key, output, call, return: this.scene.tick() } as const;
    this.#application.reads.push(operation);
    this.scene.history.push(operation);
    this.scene.note(() => `   ${JSON.stringify(operation)}`);
    return outcome;
  }

  async #readAtSomeLevel(client: string): Promise<unknown> {
    const any = this.rng.pick(this.scene.members);
    const level = this.chooseLevel(any);
    if (typeof level === 'string') return this.lastRead(any, client, level);
    return this.readPlaced(any, this.#chooseQuery(), level, describe);
  }

  #chooseQuery(): { readonly key: string; readonly query: unknown } {
    const { queries } = this.#application.own;
    const position = this.rng.whole(0, queries.length - 1);
    return { key: `query ${position}`, query: queries[position] };
  }
}

/** An error that a query throws on purpose, as for a missing row, counts as its result. Any other fails the simulation. */
function thrown(error: unknown): unknown {
  if (isQueryMistake(error)) throw error;
  return { thrown: error };
}

async function answers(machine: Machine, queries: readonly unknown[]): Promise<string[]> {
  const all: string[] = [];
  for (const query of queries) {
    try {
      all.push(describe(await machine.query(query)));
    } catch (error) {
      all.push(describe(thrown(error)));
    }
  }
  return all;
}
