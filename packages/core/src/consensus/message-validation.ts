import type { AppendEntries, InstallSnapshot, Message } from '../messages.js';
import { EntryType } from '../types.js';
import type { Entry } from '../types.js';
import { decodeConfiguration, validateConfiguration } from './configuration.js';

/** Keeps terms well within the safe integer range. At one election per millisecond, this lasts over 100,000 years. */
const LARGEST_TERM = 2 ** 52;

/**
 * Returns the reason a message is invalid, or undefined if it is valid. Without this check, a malformed message could
 * violate an invariant of the Raft core and stop the node.
 */
export function validateMessage(message: Message): string | undefined {
  if (message.term > LARGEST_TERM) return `term ${message.term} is too large`;
  if (message.type === 'appendEntries') return validateEntries(message);
  if (message.type === 'installSnapshot') return validateSnapshot(message);
  if (message.type === 'propose') {
    const internal = message.commands.find(({ type }) => !proposable.has(type));
    if (internal !== undefined) return `entries of type ${internal.type} can only be created by the leader`;
  }
  return undefined;
}

function validateSnapshot({ snapshot, term }: InstallSnapshot): string | undefined {
  if (snapshot.term > term) return `snapshot term ${snapshot.term} is higher than the message term ${term}`;
  const reason = validateConfiguration(snapshot.configuration);
  return reason === undefined ? undefined : `invalid snapshot configuration: ${reason}`;
}

const proposable: ReadonlySet<EntryType> = new Set([EntryType.command, EntryType.session, EntryType.sessionCommand]);

function validateEntries({ entries, prevLogIndex, prevLogTerm, term }: AppendEntries): string | undefined {
  let index = prevLogIndex;
  let least = prevLogTerm;
  if (least > term) return `prevLogTerm ${least} is higher than the message term ${term}`;
  for (const entry of entries) {
    index++;
    if (entry.index !== index) return `expected entry ${index}, got entry ${entry.index}`;
    if (entry.term < least || entry.term > term) {
      return `entry ${index} has term ${entry.term}, expected a term between ${least} and ${term}`;
    }
    least = entry.term;
    if (entry.type === EntryType.configuration && !isConfiguration(entry))
      return `entry ${index} is not a valid configuration`;
  }
  return undefined;
}

function isConfiguration({ data }: Entry): boolean {
  try {
    decodeConfiguration(data);
    return true;
  } catch {
    return false;
  }
}
