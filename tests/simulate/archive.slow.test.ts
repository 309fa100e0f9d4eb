import { expect, test } from 'vitest';
import { seed } from '../support/seed.js';
import { type Choices, runSeed } from './archive/simulation.js';

/** Together, these have every step, codec and migration. `reaches` lists situations that the run must have checked. */
const cases: Record<string, Choices & { reaches: readonly string[] }> = {
  'leader kills, partitions and compaction': {
    servers: '3 nodes',
    codec: 'structured',
    migrations: ['rename'],
    bulkRows: 10,
    steps: ['killLeader', 'partition', 'migrate', 'compactSome', 'wrongLeaderClock', 'compactAll'],
    reaches: ['gap', 'migration', 'migration: rename'],
  },
  'migrations, large differences and crashes': {
    servers: '1 node',
    codec: 'json',
    migrations: ['codec', 'convert'],
    bulkRows: 1100,
    steps: ['migrate', 'crashArchiver', 'migrate', 'compactSaved'],
    reaches: ['migration', 'archiver crash', 'resumed in a difference', 'early calls'],
  },
  'reverted disks and clock steps': {
    servers: '1 node',
    codec: 'custom',
    migrations: ['drop'],
    bulkRows: 10,
    steps: ['wrongClocks', 'revertDisks', 'migrate', 'wrongClocks'],
    reaches: ['gap', 'migration: drop'],
  },
  'other options, lost files and copies': {
    servers: '1 node',
    codec: 'json',
    migrations: [],
    bulkRows: 10,
    steps: ['loseFiles', 'changeOptions', 'copyDirectory'],
    reaches: ['lost files', 'other options', 'copy'],
  },
  'a restore of joinCluster, and expiry': {
    servers: 'joinCluster',
    codec: 'json',
    migrations: [],
    bulkRows: 10,
    steps: ['replaceCluster', 'compactOften', 'expire'],
    reaches: ['gap', 'restored node'],
  },
};

test.each(Object.entries(cases))(
  `an archive matches the model through %s (seed ${seed})`,
  async (_, { reaches, ...choices }) => {
    const reached = await runSeed(seed, choices);
    // Another seed may miss a situation by chance.
    if (seed === 1) expect([...reached.keys()]).toEqual(expect.arrayContaining([...reaches]));
  },
);
