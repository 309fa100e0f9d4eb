import { kvV1 } from '@raft/proto';
import { decodeMessage } from '@raft/proto/internal';
import { encodeCompareAndSet, encodeDelete, encodeSet, KvStateMachine } from '@raft/kv';
import type { KvAnswer, KvPage, KvResult } from '@raft/kv';
import { checkExactlyOnce } from '../../../checker/exactly-once.js';
import type { Operation } from '../../../checker/history.js';
import { checkLinearizable } from '../../../checker/linearizable.js';
import { checkSequential } from '../../../checker/sequential.js';
import type { Write } from '../../../checker/sequential.js';
import type { Application } from './application.js';
import { SimulatedClient } from './caller.js';
import type { LoadScene, Outcome } from './caller.js';
import type { AppliedCommand } from '../checks/invariants.js';
import type { NodeMember } from '../cluster/member.js';
import { describe } from '../../../values.js';
import { must } from '../../shared/violation.js';

/** Replicates the key-value store. The checkers verify its clients' histories. */
export function kvApplication(): Application {
  return {
    createMachine: () => Object.assign(new KvStateMachine(), { hasIsolatedSnapshots: true }),
    keepsResults: true,
    createClient: (name, rng, scene) => new KvClient(name, rng, scene),
    describe: (value) => JSON.stringify(value) ?? '',
    contents: async (machine) => describe((machine.query({ type: 'list', prefix: new Uint8Array() }) as KvPage).items),
    check: async (scene, applied) => checkHistory(scene, applied),
  };
}

class KvClient extends SimulatedClient {
  #written = 0;
  /** The last value of each key that this client observed. */
  readonly #seen = new Map<string, string | null>();

  protected once(member: NodeMember, client: string): Promise<unknown> {
    const key = `k${this.rng.whole(1, this.scene.profile.load.keys)}`;
    const kind = this.rng.random();
    if (kind < 0.35) return this.#set(member, key, client);
    if (kind < 0.5) return this.#get(member, key, client);
    if (kind < 0.65) return this.#getAtSomeLevel(key, client);
    if (kind < 0.9) return this.#compareAndSet(member, key, client);
    return this.#delete(member, key, client);
  }

  lastWrite(member: NodeMember): Promise<Outcome<unknown>> {
    return this.#set(member, 'last', this.name);
  }

  lastRead(member: NodeMember, client = this.name, level?: 'linearizable' | 'lease'): Promise<Outcome<unknown>> {
    return this.#get(member, 'last', client, level);
  }

  async #set(member: NodeMember, key: string, client: string): Promise<Outcome<unknown>> {
    const value = this.#newValue();
    const call = this.scene.tick();
    const outcome = await this.#write(member, encodeSet(key, value));
    this.#record(outcome, { client, op: 'set', key, value, call });
    if (outcome.end === 'done') this.#seen.set(key, value);
    return outcome;
  }

  async #delete(member: NodeMember, key: string, client: string): Promise<void> {
    const call = this.scene.tick();
    const outcome = await this.#write(member, encodeDelete(key));
    const ok = outcome.end === 'done' && outcome.value.type === 'delete' ? { ok: outcome.value.existed } : {};
    if ('ok' in ok) this.scene.coverage.counts.deletions++;
    this.#record(outcome, { client, op: 'delete', key, call, ...ok });
  }

  async #compareAndSet(member: NodeMember, key: string, client: string): Promise<void> {
    const expected = this.#seen.get(key) ?? null;
    const value = this.#newValue();
    const call = this.scene.tick();
    const condition = expected === null ? ({ absent: true } as const) : { value: expected };
    const outcome = await this.#write(member, encodeCompareAndSet(key, condition, value));
    const base = { client, op: 'cas', key, value, expected, call } as const;
    if (outcome.end !== 'done' || outcome.value.type !== 'compareAndSet') return this.#record(outcome, base);
    const result = outcome.value;
    this.scene.coverage.counts[result.swapped ? 'swaps' : 'swapsRefused']++;
    if (result.swapped) {
      this.#seen.set(key, value);
      return this.#record(outcome, { ...base, ok: true });
    }
    const output = result.current === undefined ? null : textOf(result.current.value);
    this.#seen.set(key, output);
    this.#record(outcome, { ...base, ok: false, output });
  }

  async #write(member: NodeMember, command: Uint8Array): Promise<Outcome<KvResult>> {
    const outcome = (await this.propose(member, command)) as Outcome<KvResult>;
    if (outcome.end === 'done' && 'revision' in outcome.value) this.learned(outcome.value.revision);
    return outcome;
  }

  async #get(
    member: NodeMember,
    key: string,
    client: string,
    level: 'linearizable' | 'lease' = 'linearizable',
  ): Promise<Outcome<unknown>> {
    const call = this.scene.tick();
    const outcome = await this.read(member, queryFor(key), level);
    if (outcome.end !== 'done') return outcome;
    const output = valueIn(outcome.value);
    this.#seen.set(key, output);
    this.#record(outcome, { client, op: 'get', key, output, call });
    return outcome;
  }

  async #getAtSomeLevel(key: string, client: string): Promise<unknown> {
    const any = this.rng.pick(this.scene.members);
    const level = this.chooseLevel(any);
    if (typeof level === 'string') return this.#get(any, key, client, level);
    return this.readPlaced(any, { key, query: queryFor(key) }, level, valueIn);
  }

  #record({ end }: Outcome<unknown>, operation: Omit<Operation, 'return'>): void {
    const now = this.scene.tick();
    const whole: Operation =
      end === 'unknown'
        ? { ...operation, return: null, outcome: 'unknown' }
        : { ...operation, return: now, outcome: end === 'done' ? 'ok' : 'fail' };
    this.scene.history.push(whole);
    this.scene.note(() => `   ${JSON.stringify(whole)}`);
  }

  /** Returns a unique value, so that a read identifies the write that it observes. */
  #newValue(): string {
    const { maxValueBytes } = this.scene.profile.load;
    return `${this.name}.${++this.#written}`.padEnd(this.rng.whole(0, maxValueBytes), '.');
  }
}

const textOf = (bytes: Uint8Array | null | undefined): string => new TextDecoder().decode(bytes ?? undefined);

const queryFor = (key: string): unknown => ({ type: 'get', key: new TextEncoder().encode(key) });

function valueIn(answer: unknown): string | null {
  const found = answer as KvAnswer;
  return found.type === 'get' && found.found !== undefined ? textOf(found.found.value) : null;
}

/** Checks the calls of the clients and the applied commands against the consistency guarantees. */
function checkHistory({ history, placed }: LoadScene, applied: readonly AppliedCommand[]): void {
  const commands = history.flatMap(({ value, outcome }) =>
    value === undefined
      ? []
      : [{ name: value, end: outcome === 'ok' ? 'done' : outcome === 'fail' ? 'no' : 'maybe' } as const],
  );
  const parsed = applied.flatMap(parse);
  const repeated = checkExactlyOnce(
    commands,
    parsed.flatMap(({ name }) => name ?? []),
  );
  must(repeated.length === 0, () => `not exactly once: ${repeated.join('; ')}`);
  const anomalies = checkLinearizable(history);
  must(anomalies.length === 0, () => `not linearizable: ${anomalies.map(({ report }) => report).join('\n')}`);
  const stale = checkSequential(
    placed,
    parsed.flatMap(({ write }) => write ?? []),
  );
  must(stale.length === 0, () => `not sequentially consistent: ${stale.join('; ')}`);
}

interface Parsed {
  /** The unique value of the command; undefined for a deletion. */
  readonly name: string | undefined;
  /** Undefined if the command changed nothing. */
  readonly write: Write | undefined;
}

function parse({ index, command, result }: AppliedCommand): Parsed | [] {
  const { set, compareAndSet, delete: remove } = decodeMessage(kvV1.Command, command, 'command');
  const body = set ?? compareAndSet ?? remove;
  // The store proposes other commands itself.
  if (!body) return [];
  const key = textOf(body.key);
  if (remove !== undefined && remove !== null) return { name: undefined, write: { index, key, value: null } };
  const value = textOf(set?.value ?? compareAndSet?.value);
  const isDone = set !== undefined && set !== null ? true : (result as { readonly swapped: boolean }).swapped;
  // A KvClient fills the gaps in its session with a compare-and-set that must never match.
  if (key === '\0' && !isDone) return [];
  return { name: value, write: isDone ? { index, key, value } : undefined };
}
