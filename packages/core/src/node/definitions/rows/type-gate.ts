import { membersOf } from '../../../consensus/configuration.js';
import type { Raft } from '../../../consensus/raft.js';
import { CommandVersionError } from '../../../errors.js';
import { TypeLevel } from '../../../serializer/type-levels.js';
import type { NodeId } from '../../../types.js';
import { decodeTypeLevel } from '../../commands/command-names.js';
import type { RunContext } from '../../machine/row-log.js';
import type { ResolvedOptions } from '../../options/resolve-options.js';

/** All commands wait this long at most, and only once for the same members in a term. */
const MAX_REPORT_WAIT_MS = 1000;
const RETRY_MS = 25;

/**
 * Returns `RunContext.requireTypes`, which a leader calls until the first use of a level has been applied. A member reports
 * its level only when it has caught up, so the first command after a start or a join waits briefly before it is rejected.
 */
export function typeGate(host: { readonly options: ResolvedOptions; readonly raft: Raft }): RunContext['requireTypes'] {
  let wait = { key: '', until: 0 };
  return (level, command) => {
    const { options, raft } = host;
    const others = [...membersOf(raft.configuration)].filter((id) => id !== options.raft.id);
    const lacking = others.filter((id) => decodeTypeLevel(raft.commandNamesOf(id)) < level).join(', ');
    if (lacking === '') return undefined;
    const [key, now] = [`${raft.term} ${others.join()}`, options.clock.now()];
    if (wait.key !== key) wait = { key, until: now + MAX_REPORT_WAIT_MS };
    if (now < wait.until) return new Promise((resolve) => void options.clock.setTimer(now + RETRY_MS, resolve));
    throw new CommandVersionError(`cannot log the command ${command}: it has ${describeLack(level, lacking)}`);
  };
}

/** Returns why the member holds back a switch that is the first use of `level`. */
export function findTypeConflict(raft: Raft, level: number | undefined, id: NodeId): string | undefined {
  if (level === undefined || decodeTypeLevel(raft.commandNamesOf(id)) >= level) return undefined;
  return `the migrated state has ${describeLack(level, id)}`;
}

function describeLack(level: number, nodes: string): string {
  const [value, needed] =
    level === TypeLevel.temporal
      ? ['a Temporal value', 'this release of the library and with Temporal']
      : ['a value such as a Date or a bigint, or a boolean in an index', 'this release of the library'];
  return `${value}, which is not known to be supported on node ${nodes}; try again when every member has started with ${needed}, or remove members that are gone`;
}
