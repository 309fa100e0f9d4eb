// Records `defineStateMachine` and `defineObjects` with rows: their value changes, their snapshots with and without a version, and
// the rejections that their sessions store.
import { pack } from './directories.mjs';
import { patient, waitFor } from './library.mjs';

/**
 * @typedef {import('./library.mjs').Library} Library
 * @typedef {import('@raft/core').RaftNode<any, any, any, any>} Node
 * @typedef {{ command: unknown[], session: { id: number, sequence: number } }} Call
 *
 * @typedef {object} ValuesRecording
 * @property {Record<string, string>} files
 * @property {number} snapshotIndex
 * @property {number} lastIndex
 * @property {Record<'snapshot' | 'log', Record<'add' | 'reject' | 'refuse', Call>>} calls Each is the last one of its session.
 */

/** The kind of definition, its codec and its version, where 0 stands for none. */
export const valueSetups = /** @type {const} */ ([
  'state json 0',
  'state structured 1',
  'state custom 1',
  'objects json 1',
  'objects structured 0',
  'objects custom 0',
]);
/** @typedef {(typeof valueSetups)[number]} ValueSetup */

/** It is long, so that later changes copy it from the old encoding. */
export const heading = 'Zoë wrote the first line 🙂 '.repeat(20);

/** The arguments that select the state. @type {(setup: ValueSetup, key?: string) => string[]} */
export const keyOf = (setup, key = 'kept') => (setup.startsWith('objects') ? [key] : []);

/** Do not edit it. @type {(core: Library['core'], setup: ValueSetup) => any} */
function define({ defineObjects, defineStateMachine, structuredCodec }, setup) {
  const [kind, codec = '', version] = setup.split(' ');
  /** @type {import('@raft/core').Codec<unknown>} */
  const custom = {
    encode: (value) => Buffer.from(JSON.stringify([value])),
    decode: (bytes) => JSON.parse(Buffer.from(bytes).toString())[0],
  };
  const definition = {
    ...(version === '1' && { version: 1 }),
    codec: { structured: structuredCodec(), custom }[codec],
    initial: { lines: [] },
    commands: {
      /** @type {(state: { lines: string[] }, line: string) => number} */
      add: ({ lines }, line) => lines.push(line),
      /** @type {(state: { lines: string[] }, line: string) => never} */
      reject({ lines }, line) {
        lines.push(line);
        const cause = new TypeError('the lock is taken');
        throw Object.assign(new RangeError(`cannot add ${line}`, { cause }), { code: 'LOCKED', issues: [{ line }] });
      },
      /** @type {(state: unknown, line: string) => never} */
      refuse(_state, line) {
        // oxlint-disable-next-line typescript/only-throw-error -- a value that is not an error has its own stored form
        throw { status: 409, line };
      },
    },
    queries: { lines: (/** @type {{ lines: string[] }} */ { lines }) => lines },
  };
  return /** @type {(definition: object) => unknown} */ (kind === 'state' ? defineStateMachine : defineObjects)(
    definition,
  );
}

/** @type {(library: Library, setup: ValueSetup, directory: string) => Promise<Node>} */
export function startValues({ core, fileStorage, memoryNetwork }, setup, directory) {
  return core.startNode({
    id: '1',
    bootstrap: { 1: '1' },
    storage: fileStorage({ directory, segmentBytes: 128 * 1024 }),
    transport: memoryNetwork().transport,
    stateMachine: define(core, setup)(),
    logger() {},
  });
}

/** @type {(node: Node, setup: ValueSetup, phase: string) => Promise<ValuesRecording['calls']['log']>} */
async function write(node, setup, phase) {
  if (setup.startsWith('objects')) {
    await node.propose(['add', `${phase}/deleted`, phase], patient);
    await node.propose(['$delete', `${phase}/deleted`], patient);
  }
  /** @type {(name: string) => Promise<Call>} */
  async function callInSession(name) {
    const command = [name, ...keyOf(setup), phase];
    const session = { id: await node.registerSession(), sequence: 1 };
    await node.propose(command, { session, ...patient }).catch((error) => {
      if (name === 'add' || error.code !== 'RAFT_COMMAND_REJECTED') throw error;
    });
    return { command, session };
  }
  return {
    add: await callInSession('add'),
    reject: await callInSession('reject'),
    refuse: await callInSession('refuse'),
  };
}

/** @type {(library: Library, setup: ValueSetup, directory: string) => Promise<ValuesRecording>} */
export async function recordValues(library, setup, directory) {
  const node = await startValues(library, setup, directory);
  try {
    if (setup.endsWith('1')) await waitFor('version 1', () => node.status().stateMachineVersion?.active === 1);
    await node.propose(['add', ...keyOf(setup), heading], patient);
    const snapshot = await write(node, setup, 'snapshot');
    await node.snapshot();
    const log = await write(node, setup, 'log');
    // Copy the files of the idle node, because a clean stop may replace the entries with a snapshot.
    const { snapshotIndex, lastIndex } = node.status();
    return { snapshotIndex, lastIndex, calls: { snapshot, log }, files: pack(directory) };
  } finally {
    await node.stop();
  }
}
