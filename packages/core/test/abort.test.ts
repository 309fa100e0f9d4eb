import { getEventListeners } from 'node:events';
import { expect, test } from 'vitest';
import { onAbort, sleep } from '../src/util/abort.js';

test('tasks on one signal share a listener and can be unregistered individually', async () => {
  const warnings: string[] = [];
  const warned = (warning: Error): void => void warnings.push(warning.name);
  process.on('warning', warned);
  const abort = new AbortController();
  const fired: number[] = [];
  const task = (): void => void fired.push(0);
  const unwatch = Array.from({ length: 50 }, (_, call) => onAbort(abort.signal, () => void fired.push(call)));
  unwatch.push(onAbort(abort.signal, task), onAbort(abort.signal, task));
  for (const each of unwatch.slice(2, 51)) each();
  abort.abort();
  expect(fired).toEqual([0, 1, 0]);
  // Node.js emits the warning in a later event-loop iteration.
  await new Promise((resolve) => setImmediate(resolve));
  process.off('warning', warned);
  expect(warnings).toEqual([]);
});

test('a task can be registered after all earlier tasks were unregistered', () => {
  const abort = new AbortController();
  let fired = 0;
  onAbort(abort.signal, () => fired++)();
  onAbort(abort.signal, () => fired++);
  abort.abort();
  expect(fired).toBe(1);
});

test('sleep resolves early if the signal aborts, or is already aborted', async () => {
  const abort = new AbortController();
  const sleeping = sleep(3_600_000, abort.signal);
  abort.abort();
  await expect(sleeping).resolves.toBeUndefined();
  await expect(sleep(3_600_000, abort.signal)).resolves.toBeUndefined();
});

test('sleep leaves no listener on the signal', async () => {
  const { signal } = new AbortController();
  await sleep(0, signal);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});
