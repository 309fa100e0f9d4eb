// The load of `pnpm bench failover`, which is the same for every target: one caller writes without a break.
import { setTimeout as sleep } from 'node:timers/promises';

/** @typedef {{ write(key: string): Promise<unknown>, close?(): void }} Connection */
/** @typedef {{ waitMs: number, failedWrites: number }} Outage */
/** @typedef {ReturnType<typeof steadyWriter>} WriterCommands */

/** More than one, because the first write may have been committed before the leader failed. */
const writesAfterFault = 10;
const maxWaitMs = 60_000;

/**
 * Returns the commands of a worker.
 * @param {(addresses: string[]) => Connection} connect
 */
export function steadyWriter(connect) {
  let outage = { waitMs: 0, failedWrites: 0 };
  let remaining = 0;
  let writing = Promise.resolve();

  /** @param {Connection} connection */
  async function keepWriting(connection) {
    for (let acknowledgedAt = performance.now(); remaining > 0;) {
      try {
        await connection.write('bench/failover');
        const now = performance.now();
        outage.waitMs = Math.max(outage.waitMs, now - acknowledgedAt);
        acknowledgedAt = now;
        remaining--;
      } catch (error) {
        if (performance.now() - acknowledgedAt > maxWaitMs) throw error;
        outage.failedWrites++;
        await sleep(1);
      }
    }
    connection.close?.();
  }

  return {
    /** @param {string[]} addresses */
    async startWriting(addresses) {
      const connection = connect(addresses);
      await connection.write('bench/failover');
      remaining = Infinity;
      writing = keepWriting(connection);
    },
    startMeasuring: () => void (outage = { waitMs: 0, failedWrites: 0 }),
    /** Returns the longest time between two acknowledgments since `startMeasuring`. */
    async stopWriting() {
      remaining = writesAfterFault;
      await writing;
      return outage;
    },
  };
}
