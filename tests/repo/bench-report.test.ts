import { expect, it } from 'vitest';
import { formatReport, median } from '../../bench/harness/report.mjs';
import { summarize } from '../../bench/table.mjs';

const result = (cluster: string, round: number, perSecond: number) => ({
  cluster,
  round,
  perSecond,
  operation: 'writes',
  callers: 4,
  p50Ms: 1.234,
  p99Ms: round,
  serverCpuUs: 71.4,
  clientCpuUs: 9,
});

it('computes the median of an odd and an even number of values', () => {
  expect([median([3, 1, 2]), median([10, 1, 2, 4])]).toEqual([2, 3]);
});

it('reports medians with their range, and ratios per round', () => {
  // The machine was half as fast in the second round, which must not affect the ratio.
  const results = [result('this', 1, 3000), result('old', 1, 1000), result('old', 2, 500), result('this', 2, 1500)];
  expect(formatReport({ results, tables: [summarize(results, 'writes')] }).split('\n')).toEqual([
    '| callers | cluster | writes/s            | this / cluster | p50, ms | p99, ms | server CPU, µs | client CPU, µs |',
    '| ------- | ------- | ------------------- | -------------- | ------- | ------- | -------------- | -------------- |',
    '| 4       | this    | 2,250 (1,500–3,000) | 1              | 1.23    | 1.5     | 71.4           | 9              |',
    '| 4       | old     | 750 (500–1,000)     | 3              | 1.23    | 1.5     | 71.4           | 9              |',
  ]);
});

it('prints a single result with one line per figure', () => {
  expect(formatReport({ results: [{ errors: 0, p99Ms: 1234.5 }] }).split('\n')).toEqual([
    '| figure | value |',
    '| ------ | ----- |',
    '| errors | 0     |',
    '| p99Ms  | 1,235 |',
  ]);
});
