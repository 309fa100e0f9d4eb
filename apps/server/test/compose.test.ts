import { StorageError } from '@raft/core';
import { describe, expect, it } from 'vitest';
import { asUsageError } from '../src/node/compose.js';
import { UsageError } from '../src/usage-error.js';

describe('startup errors', () => {
  const storageError = (code: string): StorageError =>
    new StorageError('RAFT_STORAGE_IO', `cannot lock data: ${code}`, {
      cause: Object.assign(new Error(code), { code }),
    });

  it.each(['EACCES', 'EPERM', 'EROFS'])('reports a permission error as a usage error: %s', (code) => {
    const error = asUsageError(storageError(code), { listen: '127.0.0.1:7001' });
    expect(error).toBeInstanceOf(UsageError);
    expect((error as Error).message).toBe(
      `--data: cannot lock data: ${code}; fix the file permissions, or choose another directory`,
    );
  });

  it('passes a disk failure through unchanged', () => {
    const error = storageError('EIO');
    expect(asUsageError(error, { listen: '127.0.0.1:7001' })).toBe(error);
  });
});
