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
      `commandVersions.of must return a whole number, 0 for the first commands, not ${version}`,
    );
  }
  if (version <= inUse) return;
  const why =
    version > versions.latest
      ? `this node understands ${versions.latest} at most: raise commandVersions.latest with the code that applies it`
      : `not all members have reported that they understand more than ${inUse}: upgrade the others, or try again in a moment`;
  throw new CommandVersionError(`the command has version ${version}, and ${why}`);
}

/** Returns an error if the node does not support every command version that may be in the log. */
export function validateMemberVersion(
  { id, commandVersion = 0 }: { readonly id: NodeId; readonly commandVersion?: number | undefined },
  { commandVersion: inUse = 0 }: Pick<Configuration, 'commandVersion'>,
): CommandVersionError | undefined {
  if (commandVersion >= inUse) return undefined;
  return new CommandVersionError(
    `node ${id} understands commands up to version ${commandVersion}, and its cluster uses version ${inUse}: start it with the program of the other members`,
  );
}
