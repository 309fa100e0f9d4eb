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
  if (message.term > LARGEST_TERM) return `its term ${message.term} is beyond what elections can have led to`;
  if (message.type === 'appendEntries') return validateEntries(message);
  if (message.type === 'installSnapshot') return validateSnapshot(message);
  if (message.type === 'propose') {
    const internal = message.commands.find(({ type }) => !proposable.has(type));
    if (internal !== undefined) return `entries of type ${internal.type} are the leader's own`;
  }
  return undefined;
}

function validateSnapshot({ snapshot, term }: InstallSnapshot): string | undefined {
  if (snapshot.term > term) return `its snapshot is of term ${snapshot.term}, which is later than its own, ${term}`;
  const reason = validateConfiguration(snapshot.configuration);
  return reason === undefined ? undefined : `its snapshot has no configuration: ${reason}`;
}

const proposable: ReadonlySet<EntryType> = new Set([EntryType.command, EntryType.session, EntryType.sessionCommand]);

function validateEntries({ entries, prevLogIndex, prevLogTerm, term }: AppendEntries): string | undefined {
  let index = prevLogIndex;
  let least = prevLogTerm;
  if (least > term) return `it follows an entry of term ${least}, which is later than its own, ${term}`;
  for (const entry of entries) {
    index++;
    if (entry.index !== index) return `entry ${entry.index} is where ${index} belongs`;
    if (entry.term < least || entry.term > term) {
      return `entry ${index} of term ${entry.term} does not fit between the terms ${least} and ${term}`;
    }
    least = entry.term;
    if (entry.type === EntryType.configuration && !isConfiguration(entry)) return `entry ${index} is no configuration`;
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
