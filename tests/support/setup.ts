import { statSync } from 'node:fs';
import { configureGlobal } from 'fast-check';
import { vi } from 'vitest';
import { seed } from './seed.js';

configureGlobal({ seed });

// Node.js stops resolving symbolic links while the last file that it has examined is a FIFO or a socket. After a test file
// that uses one, the next file in the process would then load a package from its link, and miss its dependencies.
statSync(import.meta.filename);

// Unlike `expect.poll`, `vi.waitFor` has no setting for its timeout, and the default of 1 s fails on a busy machine.
// Test files that share a process each run this module, so keep the original.
const original = Symbol.for('raft.test.waitFor');
const patched: typeof vi & { [original]?: typeof vi.waitFor } = vi;
const waitFor = (patched[original] ??= vi.waitFor);
vi.waitFor = (check, options) =>
  waitFor(check, typeof options === 'number' ? options : { timeout: 60_000, ...options });
