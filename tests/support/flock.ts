import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';

// On Linux, a storage backend locks its directory by spawning `flock`. Spawning copies the process's page tables, which
// costs 5 ms of CPU time in a small process and 50 ms in a test worker, and the tests open thousands of directories.
// This module stubs `flock` to always succeed. The socket that forms the other half of the lock still provides mutual
// exclusion on this machine. Set RAFT_TEST_FLOCK=real to run the real command.

const { spawn } = childProcess;
// A test may install fake timers later.
const { setImmediate } = globalThis;
const replaced = Symbol.for('raft.test.flock');

function spawnWithoutFlock(...call: Parameters<typeof spawn>): unknown {
  if (call[0] !== 'flock' || process.env['RAFT_TEST_FLOCK'] === 'real') return spawn(...call);
  const child = new EventEmitter();
  setImmediate(() => child.emit('close', 0, null));
  return child;
}

// Test files that share a process load this module more than once, so patch only the first time.
if (!(replaced in childProcess)) {
  Object.assign(childProcess, { spawn: spawnWithoutFlock, [replaced]: true });
  syncBuiltinESMExports();
}
