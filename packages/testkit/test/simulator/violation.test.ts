import { describe, expect, test } from 'vitest';
import { Ledger } from '../../src/simulator/shared/ledger.js';
import { Violation } from '../../src/simulator/shared/violation.js';

describe('a violation', () => {
  test('names the guarantee that its check protects', () => {
    const ledger = new Ledger();
    ledger.vote(4, '2', '', '1');
    expect(() => ledger.vote(4, '2', '', '3')).toThrow(expect.objectContaining({ guarantee: 'oneVotePerTerm' }));
  });

  test('keeps the guarantee of a violation that it wraps', () => {
    const cause = new Violation('two leaders', { guarantee: 'electionSafety' });
    expect(new Violation('uncaught exception', { cause }).guarantee).toBe('electionSafety');
  });
});
