import type { CronRecord } from '@raft/kv/internal';

/** The record of a job that runs every minute. Its failures have an error message that contains `secret`. */
export function cronRecord(outcomes: readonly CronRecord['recent'][number]['outcome'][], nextInMs: number): string {
  const nextAt = Date.now() + nextInMs;
  const recent = outcomes.map((outcome, at) => {
    const scheduledAt = Math.min(nextAt, Date.now()) - (outcomes.length - at) * 60_000;
    const error = outcome === 'failed' ? 'Error: \u001B[2Jsecret' : undefined;
    return { scheduledAt, attempt: 1, owner: 'web-2:77', startedAt: scheduledAt, durationMs: 1500, outcome, error };
  });
  const totals = { completed: 0, failed: 0, interrupted: 0 };
  for (const outcome of outcomes) totals[outcome]++;
  const record = { pattern: '* * * * *', timezone: 'UTC', since: 0, claimed: [], nextAt, running: [], recent, totals };
  return JSON.stringify(record satisfies CronRecord);
}
