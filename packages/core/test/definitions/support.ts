import { defineStateMachine } from '../../src/index.js';
import type { Codec, FunctionsStateMachine } from '../../src/index.js';

// eslint-disable-next-line typescript/no-explicit-any -- Each test has its own state.
export type State = Record<string, any>;
export type Code = (state: State, ...args: never[]) => unknown;

interface Scripted {
  readonly machine: FunctionsStateMachine<Functions, Functions>;
  command(code: Code, ...args: unknown[]): unknown;
  query(code: Code): unknown;
}
type Functions = { run: (state: State, ...args: unknown[]) => unknown };

/** A state machine that runs any function as a command or as a query. It has no node, so a command changes the live state. */
export function scripted(codec?: Codec<unknown>, define: typeof defineStateMachine = defineStateMachine): Scripted {
  let code: Code;
  const run = (state: State, ...args: unknown[]): unknown => code(state, ...(args as never[]));
  const machine = define({
    ...(codec && { codec }),
    replicate: 'commands',
    initial: {},
    commands: { run },
    queries: { run },
  })();
  return {
    machine,
    command(next: Code, ...args: unknown[]): unknown {
      code = next;
      const command = machine.codec.decode(machine.codec.encode(['run', ...args]));
      return (machine.apply([{ index: 1, term: 1, command }]) as unknown[])[0];
    },
    query(next: Code): unknown {
      code = next;
      return machine.query(['run']);
    },
  };
}

/** Returns a machine whose state is `{ it: value }`, and one that was restored from its snapshot. */
export async function liveAndRestored(value: unknown, codec?: Codec<unknown>): Promise<[Scripted, Scripted]> {
  const [live, restored] = [scripted(codec), scripted(codec)];
  live.command((state) => void (state['it'] = value));
  await restored.machine.restore(live.machine.snapshot());
  return [live, restored];
}
