import { availableParallelism } from 'node:os';
import { configDefaults, defineConfig } from 'vitest/config';
import { isLong } from './tests/support/tier.js';

const conditions = ['module', 'node', 'development|production'];
// Resolves workspace packages to their sources, so that tests do not need a build.
const source = { resolve: { conditions: ['@raft/source'] } };
const fromSource = { extends: true, ...source, ssr: source } as const;

// The name of a file decides its tier (see scripts/test.mjs). The projects differ in how they load and schedule a file.
const folders = '{packages/*/test,apps/*/test,proto/test,tests,examples}';
const long = `${folders}/**/*.long.test.ts`;
const commands = '{apps/client,apps/server,examples,tests/docs,tests/platforms,tests/process}/**';
const mocksModules = 'apps/server/test/storage-ownership.slow.test.ts';
const contract = 'packages/embedded/test/contract/*.test.ts';
// These force full garbage collections, which take seconds in the large heap of a shared process.
const measuresHeap = 'packages/transport-*/test/conformance.slow.test.ts';
// These need a lot of CPU time, and their results do not depend on when they get it.
const background = [
  'packages/storage-{file,level}/test/{faults,change-faults,random-corruption}.long.test.ts',
  'packages/testkit/test/{checker,simulator}/*.{slow,long}.test.ts',
  'tests/{explore,fuzz,simulate}/*.{slow,long}.test.ts',
  'tests/process/tools/simulators.slow.test.ts',
];
const scheduledApart = [...configDefaults.exclude, ...background];
const exclude = [...scheduledApart, `${commands}/*.{slow,long}.test.ts`, contract];
// Most tests end before inlining pays off. Without it, they need about a tenth less CPU time.
const execArgv = ['--no-turbo-inlining'];
// Starting a process and loading the packages for each file would take longer than running most of the files.
const sharesProcess = { isolate: false, execArgv };
const fromBuild = { server: { deps: { external: [/\/dist\//] } } };

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    // Tests spend much of their time waiting for disks, elections and child processes.
    maxWorkers: availableParallelism() + 1,
    setupFiles: ['./tests/support/flock.ts', './tests/support/setup.ts', './tests/support/cpu-time.ts'],
    // These timeouts only catch hangs. They are generous because tests may run on a busy machine.
    testTimeout: 180_000,
    hookTimeout: 180_000,
    expect: { poll: { timeout: 60_000, interval: 20 } },
    // The counts that .ci/run prints come from the JSON report.
    reporters: ['./tests/support/cost-reporter.ts', 'default', './tests/support/skip-reporter.ts', 'json'],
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
      {
        extends: true,
        test: {
          name: 'built',
          include: [`${commands}/*.slow.test.ts`],
          exclude: [...scheduledApart, mocksModules],
          ...fromBuild,
          ...sharesProcess,
        },
      },
      {
        extends: true,
        test: {
          name: 'built, isolated',
          include: [`${commands}/*.long.test.ts`, mocksModules],
          exclude: scheduledApart,
          ...fromBuild,
        },
      },
      // A worker thread can load only the build. The cases mostly wait for timers, so they can run concurrently.
      { extends: true, test: { name: 'contract', include: [contract], ...fromBuild, maxConcurrency: 50, execArgv } },
      // Long tests measure their heap or spawn many processes, which takes longer from a worker with a large heap.
      { ...fromSource, test: { name: 'isolated', include: [long, measuresHeap], exclude } },
      {
        ...fromSource,
        test: {
          name: 'background',
          include: background,
          execArgv: isLong ? [] : execArgv,
          setupFiles: ['./tests/support/background.ts'],
          testTimeout: isLong ? 10_800_000 : 600_000,
        },
      },
      {
        ...fromSource,
        test: {
          name: 'shared',
          include: [`${folders}/**/*.test.ts`],
          exclude: [...exclude, long, measuresHeap],
          ...sharesProcess,
        },
      },
    ],
  },
});
