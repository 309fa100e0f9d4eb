import { InvalidArgumentError } from '@raft/core';
import { checkObject, checkType } from '@raft/core/internal';
import type { AppMachine } from '@raft/member/internal';
import { checkCommandVersions } from './check-versions.js';
import type { AppStateMachine } from './types.js';

/** Resolves the `stateMachine` option. Throws {@link InvalidArgumentError}. */
export function instanceOf(option: AppStateMachine): AppMachine {
  if (typeof option === 'function' && 'apply' in Object(option.prototype)) {
    throw new InvalidArgumentError(
      'invalid stateMachine: got a class; pass an instance, or a function that creates one',
    );
  }
  const machine = (typeof option === 'function' ? option() : option) as AppMachine;
  checkObject('stateMachine', machine);
  // The store needs snapshots, so the application's state machine cannot do without them.
  for (const name of ['apply', 'query', 'snapshot', 'restore'] as const) {
    checkType(`stateMachine.${name}`, Reflect.get(machine, name), 'function');
  }
  if (machine.appliedIndex !== undefined) {
    throw new InvalidArgumentError(
      'joinCluster does not support a stateMachine with appliedIndex, because every start replays the log for the key-value store; keep its state in memory, or run it with startNode',
    );
  }
  checkCommandVersions('stateMachine.commandVersions', machine.commandVersions);
  return machine;
}
