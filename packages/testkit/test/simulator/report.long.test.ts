import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../../../../tests/support/cleanup.js';
import { readHistory, simulate, simulateMany } from '../../src/index.js';
import type { SimulationOptions } from '../../src/index.js';
import { Coverage } from '../../src/simulator/node/coverage.js';
import { bank, Bank } from './bank.js';

/** Drops an account on restore. The bug shows once a node has restored a snapshot. */
class Forgetful extends Bank {
  override async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    await super.restore(chunks);
    this.balances.delete('ann');
  }
}

const forgetful = { ...bank, create: (): Bank => new Forgetful() };

describe('a run that fails', () => {
  let logFolder: string;

  beforeEach(() => void (logFolder = temporaryDirectory()));

  async function report(options: Omit<SimulationOptions, 'seed'>, command?: string): Promise<string[]> {
    const lines: string[] = [];
    const code = await simulateMany({ from: 1, seeds: 50, logFolder, command, ...options }, (line) => lines.push(line));
    expect(code).toBe(1);
    return lines;
  }

  it('is shrunk to the relevant faults, and reports the failure, the log path and how to reproduce it', async () => {
    const lines = await report({ nodes: 3, stateMachine: forgetful });
    const text = lines.join('\n');
    const seed = Number(/^seed (\d+) failed: Violation: /m.exec(text)?.[1]);
    const [, kept, planned] = /^with (\d+) of (\d+) faults: /m.exec(text) ?? [];
    expect(Number(kept)).toBeLessThan(Number(planned));
    expect(text.match(/\*\* fault \d+: /g)?.length ?? 0).toBeGreaterThanOrEqual(Math.min(1, Number(kept)));

    const log = readFileSync(join(logFolder, `simulation-${seed}.log`), 'utf8');
    expect(log).toContain('profile {');
    expect(log).toMatch(/^ +\d+\.\d{3} {2}FAILED: /m);
    const history = readHistory(readFileSync(join(logFolder, `simulation-${seed}.history.jsonl`), 'utf8'));
    expect(history.length).toBeGreaterThan(0);

    const replay = /simulate\(\{ seed: (\d+), nodes: 3, onlyFaults: \[(.*)\], log: true, … \}\)$/.exec(text);
    expect(replay?.[1]).toBe(String(seed));
    const onlyFaults = replay?.[2] === '' ? [] : (replay?.[2] ?? '').split(', ').map(Number);
    const again = await simulate({ seed, nodes: 3, onlyFaults, stateMachine: forgetful });
    expect(text).toContain(`with ${kept} of ${planned} faults: ${again.failure?.message}`);
  });

  it('shows the command line, if there is one', async () => {
    const lines = await report({ stateMachine: forgetful }, 'pnpm simulate');
    expect(lines.at(-1)).toMatch(/^to reproduce: pnpm simulate --from \d+ --seeds 1 --faults (?:[\d,]+|none)$/);
  });

  it('prints its seed before shrinking the failure', async () => {
    const lines = await report({ nodes: 3, stateMachine: forgetful }, 'pnpm simulate');
    expect(lines[0]).toMatch(/^seed \d+ failed: /);
    expect(lines[1]).toMatch(/^to reproduce: pnpm simulate --from \d+ --seeds 1 --nodes 3$/);
  });

  it.each([
    ['unhandledRejection', 'unhandled rejection', (): void => void Promise.reject(new Error('stray error'))],
    [
      'uncaughtException',
      'uncaught exception',
      (): void =>
        void setImmediate(() => {
          throw new Error('stray error');
        }),
    ],
  ] as const)('reports an error that has no handler: %s', async (event, what, leave) => {
    class Careless extends Bank {
      override query(account: string): number | undefined {
        if (account === 'bob') leave();
        return super.query(account);
      }
    }
    // Remove the test runner's listeners, which would report the error as a test failure.
    const listeners = process.listeners(event as 'unhandledRejection');
    process.removeAllListeners(event);
    try {
      const { failure } = await simulate({
        seed: 1,
        nodes: 3,
        stateMachine: { ...bank, create: () => new Careless() },
      });
      expect(failure?.message).toBe(`${what}: stray error`);
      expect(process.listenerCount(event)).toBe(0);
    } finally {
      for (const listener of listeners) process.on(event, listener);
    }
  });
});

describe('a batch', () => {
  it('prints only the seed and message of a failure with the brief option', async () => {
    const lines: string[] = [];
    const options = { from: 1, seeds: 50, nodes: 3, stateMachine: forgetful, brief: true };
    expect(await simulateMany(options, (line) => lines.push(line))).toBe(1);
    expect(lines.join()).toMatch(/^seed \d+ failed: /);
  });

  it('rejects invalid options instead of running nothing', async () => {
    const run = (options: object): Promise<number> => simulateMany({ from: 1, seeds: 1, ...options }, () => {});
    await expect(run({ from: undefined })).rejects.toThrow('from must be an integer from 0 to 4294967295');
    await expect(run({ seeds: 0 })).rejects.toThrow('seeds must be an integer from 1 to 4294967295, not 0');
    await expect(run({ nodes: 12 })).rejects.toThrow('nodes must be an integer from 1 to 9, not 12');
    await expect(run({ seeds: 2, onlyFaults: [0] })).rejects.toThrow('selecting faults requires a single seed');
    await expect(run({ onlyFaults: [999] })).rejects.toThrow('invalid fault index 999 for seed 1');
    await expect(simulate({ seed: 1.5 })).rejects.toThrow('seed must be an integer');
    await expect(simulate({ seed: 1, nodes: 0 })).rejects.toThrow('nodes must be an integer');
    await expect(simulate({ seed: 1, onlyFaults: [999] })).rejects.toThrow(
      /^invalid fault index 999 for seed 1: valid indexes are 0 to \d+$/,
    );
  });

  it('fails on uncovered situations with the demandCoverage option', async () => {
    const lines: string[] = [];
    const options = { from: 1, seeds: 1, nodes: 1, workers: 1, demandCoverage: true };
    expect(await simulateMany(options, (line) => lines.push(line))).toBe(1);
    expect(lines.find((line) => line.startsWith('not covered: '))).toMatch(/jointPhases.*partition with lease/);
    expect(await simulateMany({ ...options, demandCoverage: false }, () => {})).toBe(0);
    // Only the key-value store has compare-and-set.
    expect(new Coverage([]).missing).toContain('swaps');
    expect(new Coverage([], { isKvStore: false }).missing).not.toContain('swaps');
  });
});
