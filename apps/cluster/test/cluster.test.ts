import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';

it('runs the raft-cluster command of raft-server', () => {
  const command = join(import.meta.dirname, '../cluster.js');
  expect(execFileSync(process.execPath, [command, '--help'], { encoding: 'utf8' })).toContain('--base-port');
});
