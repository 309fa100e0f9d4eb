import { expect, test } from 'vitest';
import { describeMissingUnit } from '../src/internal.js';

test.each(['1', '60', '900', '1800', '3600', '86400', '604800', '2592000', '1-2'])('%s may be seconds', (text) => {
  expect(describeMissingUnit(text, '--ttl', Infinity)).toContain(`--ttl ${text} means ${text} milliseconds`);
});

test.each(['0', '60ms', '60s', '1-2s', '1000', '1500', '30000', '60000', '3600000', 'x'])('%s is not', (text) => {
  expect(describeMissingUnit(text, '--ttl', Infinity)).toBeUndefined();
});
