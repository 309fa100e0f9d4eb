import { CommandVersionError, InvalidArgumentError } from '../../errors.js';
import type { Configuration, NodeId } from '../../types.js';

/** Versions the application's commands, to support rolling upgrades. */
export interface CommandVersions<Command> {
  /**
   * The highest command version that this application supports, along with all lower ones. Increment it for each new
   * kind of command.
   */
  readonly latest: number;
  /** Returns the version that introduced this kind of command, or 0 for the original commands. */
  of(command: Command): number;
}

/**
 * Throws {@link CommandVersionError} if some member may not support the command. `inUse` is the highest version that
 * all members support.
 */
export function checkCommandVersion<Command>(
  command: Command,
  versions: CommandVersions<Command>,
  inUse: number,
): void {
  const version = versions.of(command);
  if (!Number.isSafeInteger(version) || version < 0) {
    throw new InvalidArgumentError(
      `commandVersions.of must return a non-negative integer (versions start at 0), not ${version}`,
    );
  }
  if (version <= inUse) return;
  const why =
    version > versions.latest
      ? `this node only supports up to version ${versions.latest}; raise commandVersions.latest when you add the code that applies it`
      : `not all members have reported support for a version above ${inUse}; upgrade the other members, or try again shortly`;
  throw new CommandVersionError(`the command has version ${version}, but ${why}`);
}

/** Returns an error if the node does not support every command version that may be in the log. */
export function validateMemberVersion(
  { id, commandVersion = 0 }: { readonly id: NodeId; readonly commandVersion?: number | undefined },
  { commandVersion: inUse = 0 }: Pick<Configuration, 'commandVersion'>,
): CommandVersionError | undefined {
  if (commandVersion >= inUse) return undefined;
  return new CommandVersionError(
    `node ${id} supports commands up to version ${commandVersion}, but its cluster uses version ${inUse}; upgrade it to the same application version as the other members`,
  );
}
