import { levelStorage } from '@raft/storage-level';
import { storageSuite } from '@raft/testkit';
import { testSuite } from '@raft/testkit/vitest';
import { worlds } from './support/worlds.js';

testSuite(
  storageSuite({
    name: 'storage-level',
    supports: { crash: true, fullDisk: true, damage: true },
    open: worlds((directory, freeBytes) => () => levelStorage({ directory, freeBytes })),
  }),
);
