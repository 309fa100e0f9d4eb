import { checkInteger, checkObject, checkOptional, wrongType } from '../../util/check-arguments.js';
import { CommandRejectedError, InvalidArgumentError } from '../../errors.js';
import { Changes } from '../../node/machine/changes.js';
import type { Scope } from '../../node/machine/changes.js';
import { offerTraits } from '../../node/machine/traits.js';
import type { PauseLimit, ValueDigest } from '../../node/machine/digest-source.js';
import { MachineHosts } from '../../node/machine/hosts.js';
import { finish } from '../../serializer/slices.js';
import { createHash } from '../../node/snapshots/digests/hash.js';
import { digestOf, dispatchCalls, runCommand, runQuery } from '../calls.js';
import type { FunctionsStateMachine, StateFunctions } from '../types.js';
import { checkDefinition, definitionTraits, missingFields } from '../definition.js';
import { formatOf } from '../format.js';
import type { Format } from '../format.js';
import { hashValues, valueSource } from '../value-digest.js';
import { readObjects, writeObjects } from './snapshot.js';
import { ObjectTable } from './table.js';
import type { Row } from './table.js';
import type { ObjectCommands, ObjectKeysOptions, ObjectKeysPage, ObjectQueries, ObjectsDefinition } from './types.js';

const DEFAULT_PAGE_KEYS = 1000;
const MAX_PAGE_KEYS = 10_000;
/** The scope of `$keys`, which changes when an object is created or deleted. */
const KEY_LIST = Symbol('key list');

/**
 * Like {@link defineStateMachine}, but with one state per key. A call has the form `[name, key, ...arguments]`, and its
 * function receives that key's object. The first command that succeeds on a key creates the object from `initial`.
 * The command `['$delete', key]` and the query `['$keys', options]` are built in.
 *
 * Snapshots stream one object at a time, and a write reruns only the subscriptions of its key.
 */
export function defineObjects<State, Commands extends StateFunctions<State>, Queries extends StateFunctions<State>>(
  definition: ObjectsDefinition<State, Commands, Queries>,
): () => FunctionsStateMachine<ObjectCommands<Commands>, ObjectQueries<Queries>> {
  checkObject('definition', definition);
  const format = formatOf(definition.codec);
  const initial = format.encodeInitial(definition.initial);
  checkDefinition(definition);
  const reserved = Object.keys({ ...definition.commands, ...definition.queries }).find((name) => name.startsWith('$'));
  if (reserved !== undefined)
    throw new InvalidArgumentError(`invalid function name ${reserved}: names that start with $ are reserved`);
  return () => makeObjects(format, initial, definition);
}

function makeObjects<State, Commands extends StateFunctions<State>, Queries extends StateFunctions<State>>(
  format: Format,
  initial: Uint8Array,
  definition: ObjectsDefinition<State, Commands, Queries>,
): FunctionsStateMachine<ObjectCommands<Commands>, ObjectQueries<Queries>> {
  const { commands, queries, digest, commandVersions } = definition;
  const allCommands = { ...commands, $delete: true };
  const changes = new Changes();
  const hosts = new MachineHosts();
  let table = new ObjectTable<State>();
  const stateOf = (row: Row<State> | undefined): State =>
    row === undefined ? (format.decode(initial) as State) : row.state;
  const stream = (encode: (row: Row<State>) => Uint8Array): AsyncIterable<Uint8Array> =>
    writeObjects(table.scan(encode), hosts.first?.clock);
  const snapshot = (limit?: PauseLimit): AsyncIterable<Uint8Array> =>
    stream(({ key, state }) => format.encodeState(state, `objects[${JSON.stringify(key)}]`, limit?.()));

  async function valueDigest(limit?: PauseLimit): Promise<ValueDigest> {
    let isAmbiguous = false;
    const hashes = stream(({ state }) => {
      const values = finish(hashValues(state, limit?.()));
      isAmbiguous ||= values.isAmbiguous;
      return asBytes(values.hash);
    });
    const hash = await hashOf(hashes);
    return { hash, isAmbiguous };
  }

  function execute(name: string, [key, ...args]: readonly unknown[]): unknown {
    // A client with another codec can get such a command into the log, where it must not stop every node.
    if (typeof key !== 'string') return new CommandRejectedError(invalidKey(name, key));
    // Even a command that throws may change the object.
    changes.report(key);
    if (name === '$delete') {
      const existed = table.delete(key);
      if (existed) changes.report(KEY_LIST);
      return existed;
    }
    const row = table.getForUpdate(key);
    const state = stateOf(row);
    const result = runCommand(
      format,
      name,
      () => commands[name]!.call(undefined, state, ...args),
      () => missingFields(definition.initial, state)[0],
    );
    if (row === undefined && !(result instanceof CommandRejectedError)) {
      table.add(key, state);
      changes.report(KEY_LIST);
    }
    return result;
  }

  const machine: FunctionsStateMachine<ObjectCommands<Commands>, ObjectQueries<Queries>> = {
    ...dispatchCalls<ObjectCommands<Commands>, ObjectQueries<Queries>>(format, {
      commands: allCommands,
      queries: { ...queries, $keys: true },
      commandVersions,
      checkArguments(name, [key]) {
        if (name !== '$keys' && typeof key !== 'string') throw invalidKey(String(name), key);
      },
      execute,
      query(name, [key, ...args]) {
        if (name === '$keys') return listKeys(table, key as ObjectKeysOptions | undefined);
        if (typeof key !== 'string') throw invalidKey(name, key);
        return runQuery(format, name, stateOf(table.get(key)), (view) => queries[name]!.call(undefined, view, ...args));
      },
    }),
    snapshot: () => snapshot(),
    async restore(chunks) {
      const restored = new ObjectTable<State>();
      const missing = new Set<string>();
      await readObjects(chunks, hosts.first?.clock, (key, bytes) => {
        const state = format.decode(bytes) as State;
        for (const field of missingFields(definition.initial, state)) missing.add(field);
        restored.add(key, state);
      });
      hosts.first?.fieldsMissing([...missing]);
      table = restored;
      changes.reportAll();
    },
  };
  const { canonical } = format;
  if (digest !== undefined)
    machine.digest = () => hashOf(stream(({ state }) => asBytes(digestOf(format, state, digest))));
  else if (canonical !== undefined) machine.digest = () => hashOf(stream(({ state }) => canonical(state)));
  offerTraits(machine, {
    ...definitionTraits(definition, allCommands),
    limitedDigest: machine.digest ? undefined : (limit) => ({ snapshot: () => snapshot(limit) }),
    valueDigest: digest ? undefined : valueSource(format, valueDigest),
    hosts,
    changes,
    scopeOf: scopeOfCall,
  });
  return machine;
}

function scopeOfCall(query: unknown): Scope | undefined {
  const [name, key]: readonly unknown[] = Array.isArray(query) ? query : [];
  if (name === '$keys') return KEY_LIST;
  return typeof key === 'string' ? key : undefined;
}

function listKeys<State>(table: ObjectTable<State>, options: ObjectKeysOptions = {}): ObjectKeysPage {
  checkObject('options of $keys', options);
  const { after, limit = DEFAULT_PAGE_KEYS, ...others } = options;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw new InvalidArgumentError(`unknown option ${unknown}: $keys takes after and limit`);
  checkOptional('after', after, 'string');
  const keys = table.keys(after, checkInteger('limit', limit, 1, MAX_PAGE_KEYS) + 1);
  return keys.length > limit ? { keys: keys.slice(0, limit), next: keys[limit - 1]! } : { keys };
}

async function hashOf(chunks: AsyncIterable<Uint8Array>): Promise<string> {
  const hash = createHash();
  for await (const chunk of chunks) hash.update(chunk);
  return hash.digest('hex');
}

function asBytes(value: string | Uint8Array): Uint8Array {
  return typeof value === 'string' ? new TextEncoder().encode(value) : value;
}

function invalidKey(name: string, key: unknown): InvalidArgumentError {
  return wrongType(`key in ['${name}', key, ...arguments]`, 'a string', key);
}
