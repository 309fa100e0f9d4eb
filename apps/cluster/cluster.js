#!/usr/bin/env node
// `npx raft-cluster` needs a package with that name. Importing the module below runs the command.
// eslint-disable-next-line import/no-unassigned-import
import 'raft-server/cluster';
