import { requireSync } from '../../util/callbacks.js';
import { CommandVersionError, InvalidArgumentError } from '../../errors.js';
import type { CommandVersions } from '../../state-machine.js';
import type { Configuration, NodeId } from '../../types.js';
import { describeVersion, secondVersion, supportsVersion } from '../../consensus/extensions/safety/version-pairs.js';

/** Returns the version of a command. Throws {@link CommandVersionError} if this node does not support it. */
export function commandVersionOf<Command>(command: Command, versions: CommandVersions<Command> | undefined): number {
  if (versions === undefined) return 0;
  const version = requireSync(versions.of(command), 'commandVersions.of');
  if (!Number.isSafeInteger(version) || version < 0) {
    throw new InvalidArgumentError(
      `commandVersions.of must return a non-negative integer (versions start at 0), not ${version}`,
    );
  }
  if (supportsVersion(versions.latest, version)) return version;
  throw new CommandVersionError(
    `the command has version ${describeVersion(version)}, but this node only supports up to version ${describeVersion(versions.latest)}; upgrade it, or remove its command version limit`,
  );
}

/** Each member's highest command version, or undefined for a member that the leader has not heard from. */
type MemberVersions = ReadonlyMap<NodeId, number | undefined>;

/** The error for a command that some member may not support. It names the members that hold the version back. */
export function versionNotEnabledError(
  version: number,
  inUse: number,
  memberVersions: MemberVersions,
  isReportExpected: boolean,
): CommandVersionError {
  return new CommandVersionError(
    `the command has version ${describeVersion(version)}, but the cluster is still at version ${describeVersion(inUse)}: ${causesOf(version, memberVersions).join('; ')}`,
    { awaitsMember: isReportExpected || awaitsMember(version, memberVersions) },
  );
}

function awaitsMember(version: number, memberVersions: MemberVersions): boolean {
  const versions = [...memberVersions.values()];
  return versions.includes(undefined) && versions.every((each) => supportsVersion(each ?? version, version));
}

const lacksStateMachine = (supported: number, needed: number): boolean =>
  secondVersion(supported) < 0 && secondVersion(needed) >= 0;

export function isSupportedByAll(version: number, memberVersions: MemberVersions): boolean {
  return memberVersions.values().every((each) => supportsVersion(each ?? 0, version));
}

function causesOf(version: number, memberVersions: MemberVersions): string[] {
  const causes: string[] = [];
  for (const [id, supported] of memberVersions) {
    if (supported === undefined) {
      causes.push(`the leader has not heard from node ${id}, so its version is unknown (start it, or remove it)`);
    } else if (lacksStateMachine(supported, version)) {
      causes.push(`node ${id} runs without the stateMachine option`);
    } else if (!supportsVersion(supported, version)) {
      causes.push(
        `node ${id} supports only version ${describeVersion(supported)} (upgrade it, or remove its command version limit)`,
      );
    }
  }
  if ([...memberVersions.values()].some((each) => secondVersion(each ?? version) < secondVersion(version)))
    causes.push('with shared, a node has the version of its oldest worker');
  return causes.length > 0
    ? causes
    : [
        "all members support it, and it is about to be enabled; try again shortly, or see the leader's status for what delays the switch",
      ];
}

/** Returns an error if the node does not support every command version that may be in the log. */
export function validateMemberVersion(
  { id, commandVersion = 0 }: { readonly id: NodeId; readonly commandVersion?: number | undefined },
  { commandVersion: inUse = 0 }: Pick<Configuration, 'commandVersion'>,
): CommandVersionError | undefined {
  if (supportsVersion(commandVersion, inUse)) return undefined;
  if (lacksStateMachine(commandVersion, inUse)) {
    return new CommandVersionError(
      `node ${id} runs only the key-value store, but its cluster also has an application's state machine; start it with joinCluster and the same stateMachine option as the other members`,
    );
  }
  return new CommandVersionError(
    `node ${id} supports commands up to version ${describeVersion(commandVersion)}, but its cluster uses version ${describeVersion(inUse)}; upgrade it to the same application version as the other members`,
  );
}
