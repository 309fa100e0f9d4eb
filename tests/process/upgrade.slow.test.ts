import { describeRollingUpgrade, releases, useBuilds } from './support/releases.js';

// upgrade.long.test.ts covers the earlier releases.
describeRollingUpgrade(releases.at(-1)!, useBuilds());
