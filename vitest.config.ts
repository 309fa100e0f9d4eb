import { availableParallelism } from 'node:os';
import { configDefaults, defineConfig } from 'vitest/config';
import { extended } from './tests/support/extended.js';

const conditions = ['module', 'node', 'development|production'];
// Resolves workspace packages to their sources, so that tests do not need a build.
const source = { resolve: { conditions: ['@raft/source'] } };
const fromSource = { ...source, ssr: source };
// Tests of the built commands import the built packages too. Loading the sources would take over a second per file.
const built = { server: { deps: { external: [/\/dist\//] } } };

const tests = ['{packages,apps}/*/test/**/*.test.ts', '{proto/test,tests,examples}/**/*.test.ts'];
const slow = '**/*.slow.test.ts';
const alone = 'tests/process/**/*.test.ts';
// Slow tests that run clusters inside the test process. They must leave no mocks or other global state behind.
const inProcess = [`tests/cluster/${slow}`, `packages/testkit/test/${slow}`];
const ofCommands = [`{apps/client,apps/server,examples}/${slow}`, `tests/{docs,platforms,process}/${slow}`];
// Slow tests mostly wait for disks, elections and child processes, so use more workers than CPUs.
const slowGroup = { sequence: { groupOrder: 1 }, maxWorkers: availableParallelism() + 1 };

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    // Use all CPUs instead of leaving one idle, because tests spend much of their time waiting for I/O and elections.
    maxWorkers: '100%',
    setupFiles: ['./tests/support/flock.ts'],
    // These timeouts only catch hangs. They are generous because tests may run on a busy machine.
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
    // `pnpm test` runs the quick project: everything except the extended list, `*.slow.test.ts` and tests/process.
    projects: [
      {
        extends: true,
        ...fromSource,
        test: {
          name: 'quick',
          include: tests,
          exclude: [...configDefaults.exclude, slow, alone, ...extended],
          // Reloading the sources for each file would take longer than running most of the files.
          isolate: false,
        },
      },
      { extends: true, ...fromSource, test: { name: 'quick-extended', include: extended, isolate: false } },
      { extends: true, test: { name: 'slow-built', include: ofCommands, ...built, ...slowGroup } },
      {
        extends: true,
        ...fromSource,
        test: {
          name: 'slow',
          include: [slow],
          exclude: [...configDefaults.exclude, ...inProcess, ...ofCommands],
          ...slowGroup,
        },
      },
      {
        // These files share workers, so that the sources are loaded and optimized once per worker. The other slow tests
        // do not, because spawning a process takes longer from a worker with a large heap.
        extends: true,
        ...fromSource,
        test: { name: 'slow-shared', include: inProcess, isolate: false, ...slowGroup },
      },
      {
        // Multi-process cluster tests that measure time, so they run last and one file at a time. Tests in this
        // directory that are not timing-sensitive are named `*.slow.test.ts`.
        extends: true,
        test: {
          name: 'process',
          include: [alone],
          exclude: [...configDefaults.exclude, slow],
          ...built,
          fileParallelism: false,
          sequence: { groupOrder: 2 },
        },
      },
    ],
  },
});
