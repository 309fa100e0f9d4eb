import type { ConfigurationAt } from '../../consensus/options.js';
import { CommandVersionError } from '../../errors.js';
import type { Codec } from '../../state-machine.js';
import { EntryType } from '../../types.js';
import type { Entry, NodeId } from '../../types.js';
import { decodeNames, missingCommandMessage } from '../commands/command-names.js';
import type { CommandNames } from '../commands/command-names.js';
import { decodeSessionCommand } from '../sessions/entries.js';

/**
 * Throws {@link CommandVersionError} if an entry that the node has yet to apply needs a command that it lacks. Reads the
 * entries only if some member has had such a command, as after a rollback.
 */
export async function checkLoggedCommands(
  { id, names, codec }: { id: NodeId; names: CommandNames; codec: Pick<Codec<unknown>, 'decode'> | undefined },
  configurations: readonly ConfigurationAt[],
  entries: AsyncIterable<Entry>,
): Promise<void> {
  const records = new Set(
    configurations.flatMap(({ configuration }) => Object.values(configuration.commandNames ?? {})),
  );
  const missing = new Set([...records].flatMap((record) => decodeNames(record) ?? []));
  for (const name of names.all) missing.delete(name);
  if (missing.size === 0) return;
  for await (const { type, index, data } of entries) {
    if (type !== EntryType.command && type !== EntryType.sessionCommand) continue;
    const bytes = type === EntryType.command ? data : decodeSessionCommand(data).command;
    const name = names.of(codec === undefined ? bytes : codec.decode(bytes));
    if (name !== undefined && missing.has(name))
      throw new CommandVersionError(`cannot start node ${id}: at index ${index}, ${missingCommandMessage(name)}`);
  }
}
