import { fullDiskSuite, starts } from '../support/full-disk/suite.js';

fullDiskSuite([...starts('joinCluster'), ['thread', 'new', 'allocations']]);
