import { levelDatabase } from '@raft/storage-level';
import { storageSuite } from '@raft/testkit';
import { testSuite } from '@raft/testkit/vitest';
import { worlds } from './support/worlds.js';

testSuite(
  storageSuite({
    name: 'storage-level, one group in a shared database',
    open: worlds((directory, freeBytes) => {
      const database = levelDatabase({ directory, freeBytes });
      return () => database.storage('g');
    }),
  }),
);
