// The archiver and the readers of an archive, each in its own process.
import { archiveStatus } from '@raft/archive';
import { cpuMs, kill, peakMiB, startWorker, waitFor } from './processes.mjs';

/** @import { Child } from '../../scripts/child.mjs' */
/** @typedef {import('../workers/archive-reader.mjs').Commands} ReaderCommands */

/**
 * Starts an archiver with the default options, and waits for its first backup.
 * @param {Record<string, string>} peers
 * @param {string} directory
 */
export async function startArchiver(peers, directory) {
  /** @type {Child<import('../workers/archiver.mjs').Commands>} */
  const { call, child } = await startWorker('archiver', { peers, directory });
  return {
    directory,
    backUp: () => call('backUp'),
    /** Waits until the archive has every write so far, and returns the archiver's totals. */
    async catchUp() {
      const now = Date.now();
      const { bytes } = await waitFor('the archiver', async () => {
        const status = await archiveStatus(directory);
        return status.completeUntil.getTime() >= now && status;
      });
      return { bytes, cpuMs: cpuMs(child), peakMiB: peakMiB(child) };
    },
    stop: () => kill([child]),
  };
}

/**
 * Runs a command in a new process, so that the peak memory covers only this command.
 * @template {keyof ReaderCommands} Name
 * @param {string} directory
 * @param {Name} name
 */
export async function readArchive(directory, name) {
  const { call, child } = await startWorker('archive-reader', { directory });
  const result = await /** @type {(name: Name) => ReturnType<ReaderCommands[Name]>} */ (call)(name);
  await kill([child]);
  return result;
}
