import { EntryType } from '@raft/core';
import type { NodeId } from '@raft/core';
import { decodeConfiguration } from '@raft/core/consensus';
import { timeOf } from '@raft/core/internal';
import type { AppliedCommand } from '../../../packages/testkit/src/simulator/node/checks/invariants.js';
import type { World } from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { MAX_STEP_BACK_MS } from './model.js';
import type { WallClocks } from './wall-clocks.js';

type TimeSituation = `stepsBack${'Followed' | 'Ignored'}` | `${'fast' | 'slow'}ClocksOverruled`;

/** Checks the time entries of the committed log. `calledAt` is the virtual time at which a command was proposed. */
export function checkTimes(
  { invariants: { appendTimes, ledger }, profile }: Pick<World, 'invariants' | 'profile'>,
  clocks: WallClocks,
  commands: readonly (AppliedCommand & { readonly calledAt: number })[],
  count: (situation: TimeSituation) => void,
): void {
  let [passed, logged, now] = [0, 0, 0];
  let { voters } = profile;
  let previous: LastTime = 'none';
  const leaderOf = (term: number): NodeId => profile.ids.find((id) => ledger.isLeader(term, id))!;
  for (const { index, term, commandVersion, calledAt } of commands) {
    while (passed < index) {
      const { entry } = ledger.committed(++passed)!;
      if (entry.type === EntryType.configuration) ({ voters } = decodeConfiguration(entry.data));
      const time = timeOf(entry);
      if (time === undefined) continue;
      logged = time;
      if (time < now) count(time < now - MAX_STEP_BACK_MS ? 'stepsBackFollowed' : 'stepsBackIgnored');
      if (time > now || time < now - MAX_STEP_BACK_MS) now = time;

      const [leader, at] = [leaderOf(entry.term), appendTimes.of(entry)!];
      const wrong = clocks.onlyWrongClock(at);
      if (wrong === undefined) continue;
      const isWrong = clocks.isFarOff(time, at);
      must(
        !isWrong || mayPrevail(wrong, leader, voters, previous),
        () => `the time at ${entry.index} follows the wrong clock of ${wrong}; ${leader} leads ${voters.join()}`,
      );
      previous = isWrong ? 'wrong' : 'correct';
      const own = clocks.now(leader, at);
      if (!isWrong && clocks.isFarOff(own, at)) count(own > time ? 'fastClocksOverruled' : 'slowClocksOverruled');
    }
    const [leader, at] = [leaderOf(term), appendTimes.of({ index, term })!];
    must(
      commandVersion === 0
        ? logged === 0
        : clocks.hasRead(leader, logged, calledAt, at) || clocks.mayOverrule(leader, logged, at),
      () =>
        `the command at ${index} has the time ${logged}, but the clock of ${leader} showed ${clocks.now(leader, at)}`,
    );
  }
}

export function endsWithWrongTime({ appendTimes, ledger }: World['invariants'], clocks: WallClocks): boolean {
  for (let index = ledger.committedIndex; index > 0; index--) {
    const { entry } = ledger.committed(index)!;
    const time = timeOf(entry);
    if (time !== undefined) return clocks.isFarOff(time, appendTimes.of(entry)!);
  }
  return false;
}

type LastTime = 'none' | 'correct' | 'wrong';

/** A leader knows at least a quorum of the clocks. If that is only two, the last time in the log breaks the tie. */
function mayPrevail(wrong: NodeId, leader: NodeId, voters: readonly NodeId[], last: LastTime): boolean {
  if (!voters.includes(wrong) || voters.length > 3) return false;
  return voters.length === 1 || last === 'wrong' || (last === 'none' && leader === wrong);
}
