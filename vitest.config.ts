import { availableParallelism } from 'node:os';
import { configDefaults, defineConfig } from 'vitest/config';

const conditions = ['module', 'node', 'development|production'];
// Resolves workspace packages to their sources, so that tests do not need a build.
const source = { resolve: { conditions: ['@raft/source'] } };
const fromSource = { extends: true, ...source, ssr: source } as const;

// The name of a file decides its tier (see scripts/test.mjs). The projects differ only in how they load a file.
const folders = '{packages/*/test,apps/*/test,proto/test,tests,examples}';
const long = `${folders}/**/*.long.test.ts`;
const ofCommands =
  '{apps/client,apps/server,examples,tests/docs,tests/platforms,tests/process}/**/*.{slow,long}.test.ts';
const contract = 'packages/embedded/test/contract/*.test.ts';
const pm2 = 'packages/embedded/test/shared/pm2.long.test.ts';
const exclude = [...configDefaults.exclude, ofCommands, contract, pm2];
const fromBuild = { server: { deps: { external: [/\/dist\//] } } };

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    // Tests spend much of their time waiting for disks, elections and child processes.
    maxWorkers: availableParallelism() + 1,
    setupFiles: ['./tests/support/flock.ts', './tests/support/setup.ts'],
    // These timeouts only catch hangs. They are generous because tests may run on a busy machine.
    testTimeout: 180_000,
    hookTimeout: 180_000,
    expect: { poll: { timeout: 60_000, interval: 20 } },
    // The counts that .ci/run prints come from the JSON report.
    reporters: ['default', './tests/support/skip-reporter.ts', 'json'],
    outputFile: { json: 'reports/tests.json' },
    coverage: {
      provider: 'v8',
      include: ['packages/*/src/**/*.ts', 'proto/src/**/*.ts', 'apps/*/src/**/*.ts'],
      exclude: ['proto/src/generated/**'],
      reporter: ['text-summary', 'html', 'lcovonly'],
      reportOnFailure: true,
    },
    projects: [
      // Tests of the built commands import the built packages too. Loading the sources would take over a second per file.
      { extends: true, test: { name: 'built', include: [ofCommands], ...fromBuild } },
      // A worker thread can load only the build. The cases mostly wait for timers, so they can run concurrently.
      { extends: true, test: { name: 'contract', include: [contract], ...fromBuild, maxConcurrency: 50 } },
      // Long tests measure their heap or spawn many processes, which takes longer from a worker with a large heap.
      { ...fromSource, test: { name: 'isolated', include: [long], exclude } },
      // Runs last, and alone. Its takeovers must finish within the default deadline of a call, which they can miss if its
      // six workers share the CPU with other tests.
      { ...fromSource, test: { name: 'alone', include: [pm2], sequence: { groupOrder: 1 } } },
      // Reloading the sources for each file would take longer than running most of the files.
      {
        ...fromSource,
        test: { name: 'shared', include: [`${folders}/**/*.test.ts`], exclude: [...exclude, long], isolate: false },
      },
    ],
  },
});
