import { availableParallelism } from 'node:os';
import { configDefaults, defineConfig } from 'vitest/config';

// Workspace packages are read from their sources, so that tests need no build before them.
const conditions = ['@raft/source', 'module', 'node', 'development|production'];

const tests = ['{packages,apps}/*/test/**/*.test.ts', '{proto/test,tests,examples}/**/*.test.ts'];
const slow = '**/*.slow.test.ts';
const alone = 'tests/process/**/*.test.ts';

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    // All of the machine: much of the time goes to waiting for disks, elections and programs. By default one processor is left idle.
    maxWorkers: '100%',
    setupFiles: ['./tests/support/flock.ts'],
    // Guards against what hangs, no statement about how long anything takes: a busy machine is slow.
    testTimeout: 60_000,
    hookTimeout: 60_000,
    // The counts that .ci/run prints come from the JSON report.
    reporters: ['default', './tests/support/skip-reporter.ts', ['json', { outputFile: 'reports/tests.json' }]],
    coverage: {
      provider: 'v8',
      include: ['packages/*/src/**/*.ts', 'proto/src/**/*.ts', 'apps/*/src/**/*.ts'],
      exclude: ['proto/src/generated/**'],
      reporter: ['text-summary', 'html', 'lcovonly'],
      reportOnFailure: true,
    },
    // Files named `….slow.test.ts` and those of tests/process are the slow tests; all others are quick, and what `pnpm test` runs.
    projects: [
      {
        extends: true,
        test: {
          name: 'quick',
          include: tests,
          exclude: [...configDefaults.exclude, slow, alone],
          // To load the sources again for each file takes longer than most of them run.
          isolate: false,
        },
      },
      {
        extends: true,
        test: {
          name: 'slow',
          include: [slow],
          sequence: { groupOrder: 1 },
          // They wait for disks, elections and programs more than they compute.
          maxWorkers: availableParallelism() + 1,
        },
      },
      {
        // Clusters of processes. One file at a time and after the others: they measure time. Those that do not are named slow.
        extends: true,
        test: {
          name: 'process',
          include: [alone],
          exclude: [...configDefaults.exclude, slow],
          fileParallelism: false,
          sequence: { groupOrder: 2 },
        },
      },
    ],
  },
});
