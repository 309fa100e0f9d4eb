// Measures the CPU time of each test for cost-reporter.ts. Elapsed time would mostly show what else was running.
import { existsSync, readFileSync } from 'node:fs';
import { aroundAll, aroundEach } from 'vitest';
import type { TaskMeta } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    cpuMs?: number;
  }
}

const statPath = '/proc/self/stat';
const hasStat = existsSync(statPath);

/** Returns the CPU time of this process and, on Linux, of its child processes that have exited. */
function totalMs(): number {
  const { user, system } = process.cpuUsage();
  // These are the fields cutime and cstime, in ticks of 10 ms.
  const ticks = hasStat ? readFileSync(statPath, 'latin1').split(') ').at(-1)!.split(' ').slice(13, 15) : [];
  return ticks.reduce((sum, count) => sum + Number(count) * 10, (user + system) / 1000);
}

const running = new Set<TaskMeta>();
let chargedMs = totalMs();

/** Divides the time since the last call among the running tests. If there is none, the file pays for it. */
function charge(file: TaskMeta): void {
  const usedMs = totalMs() - chargedMs;
  chargedMs += usedMs;
  const payers = running.size > 0 ? [...running] : [file];
  for (const meta of payers) meta.cpuMs = (meta.cpuMs ?? 0) + usedMs / payers.length;
}

aroundEach(async (run, { task }) => {
  charge(task.file.meta);
  running.add(task.meta);
  await run();
  charge(task.file.meta);
  running.delete(task.meta);
});

// oxlint-disable-next-line no-empty-pattern -- Vitest requires a pattern for the fixtures
aroundAll(async (run, {}, file) => {
  await run();
  charge(file.meta);
});
