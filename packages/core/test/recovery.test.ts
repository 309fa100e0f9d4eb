import { expect, test } from 'vitest';
import { bootstrapConfiguration, decodeConfiguration, encodeConfiguration } from '../src/consensus/configuration.js';
import { encodeRecoveryEntry, resumeIndexOf } from '../src/consensus/extensions/safety/recovery.js';

const configuration = bootstrapConfiguration({ 1: 'a', 2: 'b' });
const wallNow = Date.UTC(2030, 0);
const options = { index: 70, wallNow, randomUuid: 'random' };

test('the log resumes at the wall clock in microseconds, and the entry stays a readable configuration', () => {
  const data = encodeRecoveryEntry(configuration, options);
  expect(resumeIndexOf(data)).toBe(wallNow * 1000);
  expect(decodeConfiguration(data)).toEqual({ ...configuration, clusterUuid: 'random' });
  expect(resumeIndexOf(encodeConfiguration(decodeConfiguration(data)))).toBeUndefined();
});

test('the log jumps by a fixed amount if the clock is unset or behind the log', () => {
  expect(resumeIndexOf(encodeRecoveryEntry(configuration, { ...options, wallNow: 5000 }))).toBe(70 + 2 ** 40);
  const index = wallNow * 1000 + 1;
  expect(resumeIndexOf(encodeRecoveryEntry(configuration, { ...options, index }))).toBe(index + 2 ** 40);
});

test('members that recover the same log with a given UUID get the same entry at any time', () => {
  const shared = { ...configuration, clusterUuid: 'given' };
  const later = { ...options, wallNow: wallNow + 1, randomUuid: 'other' };
  expect(encodeRecoveryEntry(shared, later)).toEqual(encodeRecoveryEntry(shared, options));
});

test('a clock far in the future is rejected', () => {
  expect(() => encodeRecoveryEntry(configuration, { ...options, wallNow: Date.UTC(2200, 0) })).toThrow(/system clock/);
});
