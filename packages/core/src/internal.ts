/** @internal Shared with the other packages of this project, and outside the compatibility promise. */
export { guard, guardLogger, isThenable, logFailure, requireSync } from './callbacks.js';
export { calleeTimeoutMs } from './callee-timeout.js';
export { clockOf, internalsOf } from './node/internals.js';
export { instrumentsOf } from './observe/instruments.js';
export type { HistogramCounts, Instruments, MachineMetric } from './observe/instruments.js';
export { describeMembers } from './observe/members.js';
export type { LeaderContacts, MemberReport } from './observe/members.js';
export { newUuid } from './consensus/extensions/uuid.js';
export { Heap } from './heap.js';
export { packageVersion, requireCoreVersion } from './package-version.js';
export { realTime } from './real-time.js';
export { shellWord } from './shell-word.js';
export { describeSuggestion } from './suggestion.js';
export type { Suggestion } from './suggestion.js';
export {
  checkFlag,
  checkInteger,
  checkList,
  checkObject,
  checkOptional,
  checkTimeout,
  checkType,
  fromDecimal,
  MAX_TIMER_MS,
  wrongNumber,
  wrongType,
} from './check-arguments.js';
export { callOptionNames, checkCallOptions, checkOptions, isArrayCallback, noOptions } from './check-options.js';
export type { IsUnsafe } from './check-options.js';
export { checkChange, checkMembershipOptions } from './node/membership/validate-change.js';
export { Attempt } from './node/jobs/attempt.js';
export { Restarts, retryDelayMs } from './node/jobs/retry.js';
export { leaderRuns } from './node/jobs/leader-jobs.js';
export { bindContext, captureContext } from './async-context.js';
export type { InContext } from './async-context.js';
export { membershipControlOf } from './node/membership/control.js';
export type { MembershipControl, MembershipManager } from './node/membership/control.js';
export { checkLevelFields } from './node/options/read-level.js';
export { checkSettingName } from './node/options/settings.js';
export { escapeControls } from './escape-controls.js';
export type { ServedReadOptions } from './node/reads/reads.js';
export { OutOfOrderError } from './node/sessions/order.js';
export type { OrderedPosition } from './node/sessions/order.js';
export { checkedChunk } from './node/snapshots/framing.js';
export { Changes, CHANGES, changesOf, scopeOf } from './node/reads/changes.js';
export { COMMAND_NAMES, commandNamesOf } from './node/commands/command-names.js';
export { STATE_TOKEN } from './node/start/machine-lease.js';
export { describeThrown } from './thrown.js';
export { firstVersion, MAX_SECOND_VERSION, secondVersion, versionPair } from './version-pairs.js';
export { streamBackup } from './node/backup/create.js';
export { commonVersion } from './version-pairs.js';
export { warnOfBlock } from './blocked-loop.js';
export type { LoopBlock } from './blocked-loop.js';
export { isDiskStall } from './node/stall-watch.js';
