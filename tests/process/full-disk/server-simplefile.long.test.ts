import { fullDiskSuite, starts } from '../support/full-disk/suite.js';

fullDiskSuite(starts('raft-server simplefile'));
