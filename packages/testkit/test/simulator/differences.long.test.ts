import { expect, it, onTestFinished, vi } from 'vitest';
import { levels } from '../../../../tests/simulate/levels.js';
import { Reload } from '../../../core/src/node/snapshots/transfer/reload.js';
import { execute } from '../../src/simulator/batch/levels.js';
import type { Run } from '../../src/simulator/batch/levels.js';
import { MarkedStore } from '../../../../tests/simulate/kv/marked-store.js';

/** Any change to the node changes what each seed does, so this runs seeds until every situation has occurred. */
async function cover(run: Omit<Run, 'seed'>, situations: readonly string[]): Promise<void> {
  let missing = situations;
  for (let seed = 1; seed <= 200 && missing.length > 0; seed++) {
    const { failure, counts } = await execute(levels, { seed, nodes: 3, ...run });
    if (failure !== undefined) throw new Error(`seed ${seed} failed: ${failure.message}`, { cause: failure });
    missing = missing.filter((name) => !counts[name]);
  }
  expect(missing).toEqual([]);
}

const repairs = ['differencesReported', 'repairsInFaultPhase', 'repairsInterrupted', 'repairsVerified'];

it.each(['kv', 'membership'] as const)('automatic checks complete during faults at the %s level', (level) =>
  cover({ level }, ['autoChecksInFaults']),
);

it('nodes take snapshots for empty members', () => cover({ level: 'kv' }, ['replaysAvoided']));

it.each([{}, { stateOnDisk: true }, { checkpoints: true }])('planted differences are repaired with %j', (options) =>
  cover({ level: 'kv', ...options }, repairs),
);

it('a run fails if the repair does nothing', async () => {
  const spy = vi.spyOn(Reload.prototype, 'run').mockResolvedValue();
  onTestFinished(() => spy.mockRestore());
  await expect(cover({ level: 'kv' }, repairs)).rejects.toThrow('still differ after a repair');
});

it('a run fails if equal states are reported as differing', async () => {
  let calls = 0;
  const prototype: { digest: object } = MarkedStore.prototype;
  const spy = vi.spyOn(prototype, 'digest', 'get').mockReturnValue(async () => String(calls++));
  onTestFinished(() => spy.mockRestore());
  await expect(cover({ level: 'kv' }, ['autoChecks'])).rejects.toThrow(
    /is correct|after a repair|repair does not|equal members/,
  );
});
