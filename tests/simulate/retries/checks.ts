import { CommandRejectedError, RaftError } from '@raft/core';
import { MAX_UNACKNOWLEDGED } from '../../../packages/core/src/node/sessions/table.js';
import { messageOf, must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import type { Call } from './callers.js';
import { NEWEST } from './journal.js';
import type { Command, Link } from './journal.js';
import type { World } from './world.js';

/** Checks what can be known when a call ends. */
export function checkOutcome(world: World, call: Call, command: Command, outcome: PromiseSettledResult<number>): void {
  const [name, label] = command;
  const what = `${label} of ${call.name} on ${call.instance.node.id}`;
  if (outcome.status === 'fulfilled') {
    const link = world.journal.link(outcome.value);
    must(link?.label === label && name !== 'reject', () => `${what} has the result of ${link?.label}`);
    must(link.position > call.after, () => `${what} has a result from before the call`);
    if (call.instance.snapshotsInstalled > call.snapshotsInstalled) world.count('resultsAfterSnapshot');
    return world.count(label.startsWith('same') ? 'identicalCommands' : 'uniqueCommands');
  }
  const error: unknown = outcome.reason;
  must(error instanceof RaftError, () => `${what} has failed with ${String(error)}`);
  if (error instanceof CommandRejectedError) {
    const { code } = error.cause as { readonly code?: string };
    must(name === 'reject' && code === label, () => `${what} has the rejection of ${code}`);
    return world.count('rejections');
  }
  if (call.style !== 'patient') return world.count(`${call.style}Failed`);
  const excuse = excuseFor(world, call, command, error);
  must(excuse !== undefined, () => `the patient command ${what} has failed: ${messageOf(error)}`);
  world.count(excuse);
}

/** Returns the name of the situation in which a patient call may fail with this error, if it applies. */
function excuseFor(world: World, call: Call, [name]: Command, { code }: RaftError): string | undefined {
  const { instance } = call;
  if (!instance.isServing) return 'failedByStop';
  if (code === 'RAFT_OVERLOADED') return 'refusedForOverload';
  if (code === 'RAFT_COMMAND_VERSION' && call.activeVersion < (name === 'appendNew' ? NEWEST : 1))
    return 'refusedForVersion';
  if (code !== 'RAFT_SESSION_EXPIRED' || !world.profile.endsSessions) return undefined;
  if (instance.snapshotsInstalled > call.snapshotsInstalled) return 'hiddenInEndedSession';
  // If a call spans sessions and one of them ends, a retry could apply its commands after the later ones.
  return call.commands.length > 1 && instance.commandsProposed > MAX_UNACKNOWLEDGED ? 'splitByEndedSession' : undefined;
}

/** Compares all calls with the committed history. */
export function checkHistory(world: World, history: ReadonlyMap<number, Link>): void {
  const applied = Map.groupBy(history.values(), ({ label }) => label);
  /** By label, the number of commands that may have been applied. */
  const allowed = new Map<string, number>();
  const results = new Set<number>();
  for (const { name, style, commands, outcomes, appends } of world.callers.calls) {
    if (appends > commands.length) world.count('callsRetried');
    const mayRetry = style !== 'inJob' && style !== 'withoutRetry';
    must(mayRetry || appends <= commands.length, () => `${name} (${style}) was retried`);
    let last = 0;
    for (const [at, [command, label]] of commands.entries()) {
      const outcome = outcomes?.[at];
      const mayBeApplied = command !== 'reject' && (outcome?.status !== 'rejected' || outcome.reason.maybeDone);
      if (mayBeApplied) allowed.set(label, (allowed.get(label) ?? 0) + 1);
      let link = label.startsWith('same') ? undefined : applied.get(label)?.[0];
      if (outcome?.status === 'fulfilled') {
        link = history.get(outcome.value);
        must(link !== undefined, () => `${label} of ${name} has a result that was not committed`);
        must(!results.has(outcome.value), () => `${label} of ${name} has the result of another command`);
        results.add(outcome.value);
      }
      if (link === undefined) continue;
      must(link.position > last, () => `command ${at} of ${name} was applied before an earlier one`);
      last = link.position;
    }
  }
  for (const [label, { length }] of applied) {
    const limit = allowed.get(label) ?? 0;
    must(length <= limit, () => `${label} was applied ${length} times, but its callers' outcomes allow ${limit}`);
  }
}
