import type { KvStateMachine } from '@raft/kv';
import { extendedKvService } from '@raft/kv/internal';
import type { Hosted } from '@raft/member/internal';
import { proposeType, readRoute } from '@raft/service/internal';
import { AppCall, ComposedMachine } from './composed-machine.js';
import { instanceOf } from './instance.js';
import type { AppMachine } from './instance.js';
import type { AppStateMachine } from './types.js';

/** Adds the application's state machine to the store and its service. Throws `InvalidArgumentError`. */
export function hostApp(
  store: KvStateMachine,
  option: AppStateMachine,
  versions?: AppMachine['commandVersions'],
): Hosted {
  const machine = new ComposedMachine(store, instanceOf(option), versions);
  const { formats } = machine;
  const wrap = (value: unknown): never => new AppCall(value) as never;
  return {
    stateMachine: machine as unknown as Hosted['stateMachine'],
    serve: (node, options) =>
      extendedKvService(node, options, {
        commands: { propose: proposeType(formats.command, wrap) },
        routes: (context) => ({ read: readRoute(context, formats, (query, limits) => node.read(wrap(query), limits)) }),
      }),
  };
}
