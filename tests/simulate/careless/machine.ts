import type { Applied, Codec, LogIndex } from '@raft/core';
import type { PlacedResult } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';
import type { Machine } from '../../../packages/testkit/src/simulator/node/cluster/machine.js';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { addKey, copyOf, emptyState, keyOf } from './model.js';
import type { State, Totals } from './model.js';
import type { Shape } from './shape.js';

/** `inspect` is for the simulator, and returns a copy of the state synchronously. `slow` and `hang` are stuck `totals`. */
export type Query = 'totals' | 'state' | 'slow' | 'hang' | 'inspect';

/** What an on-disk state machine has made durable. */
export interface Database {
  saved: { readonly state: State; readonly index: LogIndex };
}

export const machineSituations = [
  'asyncBatches',
  'syncBatches',
  'asyncQueries',
  'snapshotsStreamed',
  'digestsComputed',
  'restores',
  'commandsDuringSnapshots',
] as const;

type Situation = (typeof machineSituations)[number] | 'asyncUpgrades' | 'restoreErrorsCaught' | 'restoresStopped';

export interface Environment {
  readonly process: Process;
  readonly rng: Rng;
  /** The length of a `long` wait. */
  readonly waitMs: number;
  /** How long a `slow` query takes. */
  readonly slowMs: number;
  readonly database?: Database | undefined;
  /** Whether the next restore stops early. */
  stopsRestore?(): boolean;
  count(situation: Situation): void;
}

/** The body of a method. It yields what an `async` function would await. */
type Steps<T> = Generator<Promise<unknown> | undefined, T>;

const SNAPSHOT_RECORDS = 4;
/** Limits the waits in a large batch, so that a member can catch up in time. */
const MAX_WAITS_PER_BATCH = 4;

/** Runs synchronously until a step yields a promise. */
function run<T>(steps: Steps<T>): T | Promise<T> {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
    if (value !== undefined) return value.then(() => run(steps));
  }
}

/** The codecs of a state machine, and the function that encodes the records of its snapshots. */
export function codecsOf(shape: Shape): {
  codecs: Pick<Machine, 'codec' | 'resultCodec' | 'queryCodec' | 'answerCodec'>;
  encodeRecord: Codec<unknown>['encode'];
} {
  let buffer = Buffer.alloc(0);
  const share = (bytes: Uint8Array): Uint8Array => {
    if (!shape.sharesBuffer) return bytes;
    if (buffer.length < bytes.length) buffer = Buffer.alloc(2 * bytes.length);
    buffer.fill(0).set(bytes);
    return buffer.subarray(0, bytes.length);
  };
  const line = (value: unknown): Uint8Array => Buffer.from(`${JSON.stringify(value)}\n`);
  const json: Codec<unknown> = { encode: (value) => share(line(value)), decode: (bytes) => JSON.parse(keyOf(bytes)) };
  const codec: Codec<Uint8Array> = { encode: share, decode: (bytes) => bytes };
  return {
    codecs: { ...(shape.hasCommandCodec && { codec }), resultCodec: json, queryCodec: json, answerCodec: json },
    encodeRecord: shape.isolation === 'none' ? json.encode : line,
  };
}

/** Generates a state machine that is correct if its methods run one at a time, and that takes no other precaution. */
export function createMachine(shape: Shape, environment: Environment): Machine {
  const { database, process, rng, waitMs } = environment;
  const { codecs, encodeRecord } = codecsOf(shape);
  let state = copyOf(database?.saved.state ?? emptyState());
  /** The state after the last complete batch, which a database may not have made durable yet. */
  let committed = database?.saved;
  let keptCommand: Uint8Array | undefined;
  let openSnapshots = 0;

  function wait(method: keyof Shape['delays']): Promise<unknown> | undefined {
    const delay = shape.delays[method];
    if (delay === 'none' || rng.chance(0.3)) return undefined;
    if (delay === 'microtask') return Promise.resolve();
    if (delay === 'iteration') return new Promise<void>((resolve) => process.defer(resolve));
    return process.sleep(rng.between(0, delay === 'short' ? waitMs / 8 : waitMs));
  }

  function counted<T>(result: T | Promise<T>, ifAsync: Situation, ifSync?: Situation): T | Promise<T> {
    const situation = result instanceof Promise ? ifAsync : ifSync;
    if (situation !== undefined) environment.count(situation);
    return result;
  }

  function commit(index: LogIndex, isDurable: boolean): void {
    if (database === undefined) return;
    committed = { state: copyOf(state), index };
    if (isDurable) flush();
  }

  function flush(): void {
    if (database !== undefined && process.isAlive) database.saved = committed!;
  }

  /** Returns a function that gives the live state, or a copy of the current one. */
  function view(isIsolated: boolean): () => State {
    const copy = isIsolated ? copyOf(state) : undefined;
    return () => copy ?? state;
  }

  function* apply(entries: readonly Applied<Uint8Array>[]): Steps<PlacedResult[]> {
    if (openSnapshots > 0 && shape.isolation !== 'none') environment.count('commandsDuringSnapshots');
    const next = shape.isolation === 'reads' ? copyOf(state) : state;
    const results: PlacedResult[] = [];
    for (const { index, command } of entries) {
      const key = keyOf(command);
      keptCommand?.fill('#'.charCodeAt(0));
      if (shape.changesCommands) keptCommand = command;
      next.totals.count = next.keys.push(key);
      if (results.length < MAX_WAITS_PER_BATCH) yield wait('apply');
      next.totals.checksum = addKey(next.totals.checksum, key);
      results.push({ index, result: next.totals.checksum });
    }
    state = next;
    commit(entries.at(-1)!.index, rng.chance(0.5));
    return results;
  }

  function* readTotals(read: () => State, pause: () => Promise<unknown> | undefined): Steps<Totals> {
    const { count } = read().totals;
    yield pause();
    return { count, checksum: read().totals.checksum };
  }

  function* query(name: Query): Steps<Totals | State> {
    const read = view(shape.isolation === 'reads');
    const pause = (): Promise<unknown> | undefined => {
      if (name === 'hang') return new Promise(() => {});
      return name === 'slow' ? process.sleep(environment.slowMs) : wait('query');
    };
    const totals = yield* readTotals(read, pause);
    const answer = shape.returnsLiveObjects ? read() : { keys: [...read().keys], totals };
    return name === 'state' ? answer : answer.totals;
  }

  /** Rebuilds the checksum, as a migration would. It ends with the same value. */
  function* upgraded(): Steps<void> {
    const { totals } = shape.isolation === 'reads' ? copyOf(state) : state;
    const { checksum } = totals;
    totals.checksum = 0;
    yield wait('upgraded');
    totals.checksum = checksum;
  }

  function* records(read: () => State): Generator<unknown> {
    const size = Math.ceil(read().keys.length / SNAPSHOT_RECORDS);
    for (let at = 0; at < SNAPSHOT_RECORDS; at++) yield read().keys.slice(at * size, (at + 1) * size);
    yield read().totals;
  }

  async function* snapshot(): AsyncGenerator<Uint8Array> {
    const read = view(shape.isolation !== 'none');
    openSnapshots++;
    try {
      if (shape.streams) {
        // Only with the system clock does the node start in a separate timer, where no codec can overwrite a chunk.
        if (shape.sharesBuffer && shape.isolation === 'none')
          await new Promise<void>((resolve) => process.defer(resolve));
        await wait('snapshot');
        for (const record of records(read)) {
          yield encodeRecord(record);
          await wait('snapshot');
        }
        environment.count('snapshotsStreamed');
      } else yield Buffer.from([...records(read)].map((record) => `${JSON.stringify(record)}\n`).join(''));
      flush();
    } finally {
      openSnapshots--;
    }
  }

  async function load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const stopsEarly = environment.stopsRestore?.() === true;
    let [text, isComplete] = ['', false];
    // Outside the loop, `return` does not close the iterator.
    if (stopsEarly && rng.chance(0.5)) return environment.count('restoresStopped');
    for await (const chunk of chunks) {
      const lines = (text + keyOf(chunk)).split('\n');
      text = lines.pop()!;
      for (const record of lines.map((line): unknown => JSON.parse(line))) {
        isComplete = !Array.isArray(record);
        // The name of a field may be corrupt, and the next restore would not remove it.
        const { count, checksum } = record as Totals;
        if (isComplete) Object.assign(state.totals, { count, checksum });
        else state.keys.push(...(record as string[]));
        await wait('restore');
      }
      if (stopsEarly) return isComplete ? undefined : environment.count('restoresStopped');
    }
  }

  return {
    ...codecs,
    ...(shape.isolation === 'snapshots' && { hasIsolatedSnapshots: true }),
    ...(shape.isolation === 'reads' && { hasIsolatedReads: true }),
    ...(database && { appliedIndex: () => committed!.index }),
    ...(shape.hasVersions && {
      commandVersions: { latest: 1, of: () => 0 },
      upgraded: (): unknown => counted(run(upgraded()), 'asyncUpgrades'),
    }),
    ...(shape.hasDigest && {
      async digest() {
        const totals = await run(readTotals(view(shape.isolation !== 'none'), () => wait('digest')));
        environment.count('digestsComputed');
        return JSON.stringify(totals);
      },
    }),
    apply: (entries) => counted(run(apply(entries)), 'asyncBatches', 'syncBatches'),
    query: (name) => (name === 'inspect' ? copyOf(state) : counted(run(query(name as Query)), 'asyncQueries')),
    snapshot,
    async restore(chunks, index = 0) {
      state.keys.length = 0;
      Object.assign(state.totals, emptyState().totals);
      try {
        await load(chunks);
      } catch (error) {
        if (!shape.catchesRestoreErrors) throw error;
        environment.count('restoreErrorsCaught');
      }
      commit(index, true);
      environment.count('restores');
    },
  };
}
