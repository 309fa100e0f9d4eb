// Records the types that the default codec holds besides JSON, in the snapshot and the log of each kind of definition.
/// <reference lib="esnext.temporal" />
import { pack } from './directories.mjs';
import { patient } from './library.mjs';

/** @typedef {import('./library.mjs').Library} Library */

export const kinds = /** @type {const} */ (['defineTables', 'defineObjects', 'defineStateMachine']);
/** @typedef {(typeof kinds)[number]} Kind */

/** Do not edit them. The last step is the first use of Temporal, and comes after the snapshot. */
export const steps = {
  snapshot: { big: -(2n ** 70n), at: new Date(1e12), map: new Map([[1n, new Set([true])]]) },
  bytes: { plain: Uint8Array.of(0, 255), buffer: Buffer.from('hi') },
  temporal: [
    new Temporal.Instant(1n),
    new Temporal.ZonedDateTime(1n, 'Europe/Oslo', 'gregory'),
    new Temporal.PlainDate(2027, 1, 2),
    new Temporal.PlainDateTime(2027, 1, 2, 3),
    new Temporal.PlainTime(3, 4),
    new Temporal.PlainYearMonth(2027, 1),
    new Temporal.PlainMonthDay(1, 2),
    Temporal.Duration.from({ milliseconds: 1500 }),
  ],
};

/** @type {(library: Library, kind: Kind, directory: string) => Promise<import('@raft/core').RaftNode<any, any, any, any>>} */
export function startOrdinaryValues({ core, fileStorage, memoryNetwork }, kind, directory) {
  const isTable = kind === 'defineTables';
  /** @type {(state: any) => any} */
  const rowOf = (state) => (isTable ? (state.t.get('k') ?? state.t.set('k', {})) : state);
  const definition = {
    ...(isTable ? { version: 1, tables: { t: core.table() } } : { initial: {} }),
    commands: {
      put: (/** @type {any} */ state, /** @type {any[]} */ ...args) => void Object.assign(rowOf(state), args.at(-1)),
    },
    queries: { get: rowOf },
  };
  return core.startNode({
    id: '1',
    bootstrap: { 1: '1' },
    storage: fileStorage({ directory, segmentBytes: 128 * 1024 }),
    transport: memoryNetwork().transport,
    stateMachine: /** @type {(definition: object) => any} */ (core[kind])(definition),
    logger() {},
  });
}

/** @type {(library: Library, kind: Kind, directory: string) => Promise<Record<string, string>>} */
export async function recordOrdinaryValues(library, kind, directory) {
  await using node = await startOrdinaryValues(library, kind, directory);
  for (const [name, value] of Object.entries(steps)) {
    await node.propose(['put', 'k', { [name]: value }], patient);
    if (name === 'snapshot') await node.snapshot();
  }
  // Copy the files of the idle node, because a clean stop may replace the entries with a snapshot.
  return pack(directory);
}
