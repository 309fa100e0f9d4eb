import { expect } from 'vitest';
import type { ConstraintViolation } from '../../../src/index.js';

/** Resolves with the cause of a rejection. */
export const violationOf = (call: Promise<unknown>): Promise<ConstraintViolation> =>
  call.then(
    () => expect.unreachable('the command was accepted'),
    (error) => {
      expect(error.code).toBe('RAFT_COMMAND_REJECTED');
      return error.cause;
    },
  );
