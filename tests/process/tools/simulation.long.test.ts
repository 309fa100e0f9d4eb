import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

const program = fileURLToPath(new URL('../../../scripts/simulate.mjs', import.meta.url));
const root = fileURLToPath(new URL('../../../', import.meta.url));

function simulate(args: readonly string[], env: Record<string, string> = {}): { code: number | null; lines: string[] } {
  const { status, stdout, stderr, error } = spawnSync(process.execPath, [program, ...args], {
    cwd: root,
    encoding: 'utf8',
    env: { ...process.env, ...env },
    maxBuffer: 64 * 1024 * 1024,
    timeout: 3_600_000,
  });
  if (error !== undefined) throw error;
  return { code: status, lines: `${stdout}${stderr}`.trimEnd().split('\n') };
}

const hashes = (lines: readonly string[]): string[] => lines.filter((line) => /^\d+ [0-9a-f]{16}$/.test(line)).sort();

// A test timeout cannot interrupt spawnSync, so `simulate` has its own timeout for hangs.
describe('simulated clusters', { timeout: 0 }, () => {
  it('fail with --demand-coverage if the seeds miss a fault or feature', () => {
    const args = ['--level', 'node', '--seeds', '1'];
    expect([simulate(args).code, simulate([...args, '--demand-coverage']).code]).toEqual([0, 1]);
  });

  it('run at the levels node, kv and recovery by default', () => {
    expect(simulate(['--seeds', '1']).lines.filter((line) => line.startsWith('1 seeds passed'))).toEqual([
      expect.stringContaining('leader changes'),
      expect.stringContaining('leader changes'),
      expect.stringMatching(/longest recovery \d+ ms \(seed 1\)/),
    ]);
  });

  it('are deterministic across processes and Node.js options', () => {
    const plain = simulate(['--seeds', '4', '--hashes']);
    expect(hashes(plain.lines)).toHaveLength(4);
    const other = simulate(['--seeds', '4', '--hashes', '--workers', '1'], {
      NODE_OPTIONS: '--max-semi-space-size=2 --stack-trace-limit=5',
    });
    expect(hashes(other.lines)).toEqual(hashes(plain.lines));
  });

  it('report the seed that timed out, with its event log, also when it is rerun alone', () => {
    for (const [from, seeds] of [
      ['7', '2'],
      ['8', '1'],
    ] as const) {
      const { code, lines } = simulate(['--from', from, '--seeds', seeds, '--seed-timeout', '30']);
      expect([code, ...lines]).toEqual([
        1,
        expect.stringMatching(/^seed [78] failed: the run timed out$/),
        expect.stringMatching(/^to reproduce: pnpm simulate --from [78] --seeds 1$/),
        expect.stringMatching(/^partial event log: reports/),
      ]);
      expect(readFileSync(join(root, lines[2]!.replace(/^.*: /, '')), 'utf8')).toContain('profile {');
    }
  });

  it('report the seed whose worker thread crashed, for example from running out of memory', () => {
    const source = `import { isMainThread, parentPort as port } from 'node:worker_threads';
      const failing = (work) => (task) => { if (task.run?.seed === 8) throw new Error('no memory'); work(task); };
      if (!isMainThread) port.on = (event, work) => port.addListener(event, failing(work));`;
    const { code, lines } = simulate(['--from', '7', '--seeds', '3', '--workers', '2'], {
      NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(source)}`,
    });
    expect([code, ...lines]).toEqual([
      1,
      'seed 8 failed: the worker thread crashed: no memory',
      'to reproduce: pnpm simulate --from 8 --seeds 1',
      'partial event log: reports/simulation-8.log',
    ]);
  });

  it('reject invalid options', () => {
    expect(simulate(['--nodes', '0'])).toMatchObject({ code: 2 });
    expect(simulate(['--seeds', 'many']).lines[0]).toContain('--seeds must be an integer');
    expect(simulate(['--colour']).code).toBe(2);
  });
});
