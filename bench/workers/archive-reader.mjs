// Reads an archive for the transfers and archive benchmarks.
import { readChanges, writeBackup } from '@raft/archive';
import { serve } from '../../scripts/child.mjs';

/** @type {{ directory: string }} */
const { directory } = JSON.parse(process.argv[2]);
const peakMiB = () => process.resourceUsage().maxRSS / 1024;

/** @typedef {typeof commands} Commands */
const commands = {
  /** Reads the whole feed. Counts the calls by name, and the changed rows and the time by cause. */
  async feed() {
    /** @type {Record<string, number>} */
    const calls = {};
    /** @type {Record<string, { count: number, rows: number, seconds: number, peakMiB: number }>} */
    const causes = {};
    let before = performance.now();
    for await (const { call, cause, changes, more } of readChanges(directory)) {
      if (call) calls[String(call[0])] = (calls[String(call[0])] ?? 0) + 1;
      const total = (causes[cause] ??= { count: 0, rows: 0, seconds: 0, peakMiB: 0 });
      const now = performance.now();
      total.rows += changes.length;
      total.seconds += (now - before) / 1000;
      if (!more) total.count++;
      // A system call for each of millions of events would slow down the feed.
      if (total.count % 1000 === 1 || cause !== 'call') total.peakMiB = peakMiB();
      before = now;
    }
    return { calls, causes };
  },
  async restore() {
    const startedAt = performance.now();
    await writeBackup(directory, `${directory}-${process.pid}.backup`);
    return { seconds: (performance.now() - startedAt) / 1000, peakMiB: peakMiB() };
  },
};

serve(commands);
