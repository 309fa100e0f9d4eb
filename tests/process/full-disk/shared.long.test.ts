import { fullDiskSuite, starts } from '../support/full-disk/suite.js';

fullDiskSuite([
  ...starts('shared'),
  ['shared', 'takeover', 'once'],
  ['shared', 'takeover', 'writes'],
  ['shared thread', 'new', 'allocations'],
]);
