import { releases } from '../../support/releases.js';
import { describeRollingUpgrade, useBuilds } from '../support/upgrade.js';

// upgrade.long.test.ts covers the earlier releases.
describeRollingUpgrade(releases.at(-1)!, useBuilds());
