import { RaftError } from '@raft/core';
import type { CallOptions } from '@raft/core';
import type { Connection } from '../connection/connections.js';

/**
 * Returns the active version if it logs rows, according to every server that has responded to this client. That includes the one that
 * returned the last result, so the version is at least as new as that call's. Undefined if they differ, or if one does not respond.
 */
export async function rowsVersion({ client, attempts }: Connection, options: CallOptions): Promise<number | undefined> {
  if (attempts.responded.size === 0) await client.members(options);
  const versions = await Promise.all(
    Array.from(attempts.responded, async (address) => {
      try {
        const { stateMachineVersion } = await client.status(address, options);
        return stateMachineVersion?.replicate === 'rows' ? stateMachineVersion.active : undefined;
      } catch (error) {
        if (!(error instanceof RaftError)) throw error;
        return undefined;
      }
    }),
  );
  return new Set(versions).size === 1 ? versions[0] : undefined;
}
