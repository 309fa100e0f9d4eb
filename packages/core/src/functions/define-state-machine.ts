import { checkObject } from '../util/check-arguments.js';
import { InvalidArgumentError } from '../errors.js';
import { offerTraits } from '../node/machine/traits.js';
import type { PauseLimit } from '../node/machine/digest-source.js';
import { MachineHosts } from '../node/machine/hosts.js';
import type { Meter } from '../serializer/marks.js';
import type { Slices } from '../serializer/slices.js';
import { joined } from '../node/snapshots/format/chunks.js';
import { digestOf, dispatchCalls, runCommand, runQuery } from './calls.js';
import { checkDefinition, definitionTraits, missingFields } from './definition.js';
import { formatOf } from './format.js';
import { isObjectsSnapshot } from './keyed/snapshot.js';
import { StateReaders } from './state-readers.js';
import { hashValues, valueSource } from './value-digest.js';
import type { FunctionsStateMachine, StateFunctions, StateMachineDefinition } from './types.js';

/**
 * Defines a state machine from plain functions. By default, commands, results and snapshots are encoded as JSON.
 * Returns a factory, because a node needs a new instance each time it starts.
 *
 * Commands wait while a snapshot encodes the whole state, so use {@link defineObjects} if the state is large.
 * Throws {@link InvalidArgumentError} if the initial state cannot be encoded.
 */
export function defineStateMachine<
  State,
  Commands extends StateFunctions<State>,
  Queries extends StateFunctions<State>,
>(definition: StateMachineDefinition<State, Commands, Queries>): () => FunctionsStateMachine<Commands, Queries> {
  checkObject('definition', definition);
  const format = formatOf(definition.codec);
  const initial = format.encodeInitial(definition.initial);
  checkDefinition(definition);
  const { commands, queries, digest, commandVersions } = definition;
  return () => {
    let state = format.decode(initial) as State;
    const missingField = (): string | undefined => missingFields(definition.initial, state)[0];
    let snapshotBytes = 0;
    const hosts = new MachineHosts();
    const readers = new StateReaders(hosts);
    function startMeter(limit: PauseLimit): Meter {
      // Do not start if the state is known to be large, because listing the keys of one object can exceed the limit.
      limit()(2 * snapshotBytes);
      return limit();
    }
    async function* encodeWithin(limit: PauseLimit): AsyncGenerator<Uint8Array> {
      yield format.encodeState(state, 'state', startMeter(limit));
    }
    function* encode(): Slices<Uint8Array[]> {
      return format.sliceState && hosts.size > 0 ? yield* format.sliceState(state) : [format.encodeState(state)];
    }
    /** The encoding in progress, if the state is unchanged. The snapshot of a stop continues one that the stop abandoned. */
    let encoding: Promise<Uint8Array[]> | undefined;
    const machine: FunctionsStateMachine<Commands, Queries> = {
      ...dispatchCalls<Commands, Queries>(format, {
        commands,
        queries,
        commandVersions,
        execute(name, args) {
          readers.finish();
          encoding = undefined;
          return runCommand(format, name, () => commands[name]!.call(undefined, state, ...args), missingField);
        },
        query: (name, args) => runQuery(format, name, state, (view) => queries[name]!.call(undefined, view, ...args)),
      }),
      async *snapshot() {
        encoding ??= readers.read(encode()).finally(() => (encoding = undefined));
        // A wrapper may rely on getting one chunk, which it can parse or encrypt.
        const bytes = joined(await encoding);
        snapshotBytes = bytes.length;
        yield bytes;
      },
      async restore(chunks) {
        const parts: Uint8Array[] = [];
        for await (const chunk of chunks) parts.push(chunk);
        const bytes = joined(parts);
        if (isObjectsSnapshot(bytes))
          throw new InvalidArgumentError(
            'cannot restore the snapshot: it was written by defineObjects, but this node uses defineStateMachine',
          );
        state = format.decode(bytes) as State;
        snapshotBytes = bytes.length;
        encoding = undefined;
        hosts.first?.fieldsMissing(missingFields(definition.initial, state));
      },
    };
    const { canonical } = format;
    if (digest !== undefined) machine.digest = () => digestOf(format, state, digest);
    else if (canonical !== undefined) machine.digest = () => canonical(state);
    offerTraits(machine, {
      ...definitionTraits(definition, commands),
      limitedDigest: machine.digest ? undefined : (limit) => ({ snapshot: () => encodeWithin(limit) }),
      valueDigest: digest
        ? undefined
        : valueSource(format, async (limit) => readers.read(hashValues(state, limit && startMeter(limit)))),
      hosts,
      pause: () => readers.pause,
    });
    return machine;
  };
}
