// The gate tests each transport and each storage backend once. This file sweeps the remaining pairs.
import { swept } from '../../support/tier.js';
import { grpc, memory, tcp } from '../support/networks.js';
import { fileStores, levelStores, memoryStores } from '../support/stores.js';
import { clusterSuite } from '../support/suite.js';

const pairs = Object.entries({
  'grpc transport, file storage': { network: grpc, stores: fileStores },
  'tcp transport, level storage': { network: tcp, stores: levelStores },
  'grpc transport, memory storage': { network: grpc, stores: memoryStores },
  'tcp transport, memory storage': { network: tcp, stores: memoryStores },
  'memory transport, file storage': { network: memory, stores: fileStores },
  'memory transport, level storage': { network: memory, stores: levelStores },
});

for (const [name, parts] of swept(pairs)) clusterSuite(name, parts);
