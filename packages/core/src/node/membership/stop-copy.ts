import { StorageError } from '../../errors.js';
import type { Storage } from '../../storage.js';
import type { Address } from '../../types.js';
import { describeThrown } from '../../util/thrown.js';

/** Handles `Receiver.copyDetected`. Marks the storage first, because a `fatal` listener may end the process. */
export async function stopCopy(
  address: Address,
  storage: Storage,
  failed: (what: string, error: unknown) => void,
): Promise<void> {
  let message = `another process with the same node id and store id is running at ${address}, the member's recorded address. To add this machine, start it as a new member with an empty directory. To move a member, stop it before you copy its data`;
  try {
    await storage.markAsCopy?.();
  } catch (error) {
    message += `. Do not restart this node, because its data could not be marked as a copy: ${describeThrown(error)}`;
  }
  failed('its data is a copy', new StorageError('RAFT_STORAGE_IDENTITY', message));
}
