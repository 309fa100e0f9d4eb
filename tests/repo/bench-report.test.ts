import { expect, it } from 'vitest';
import { chart, median, table, targetTable } from '../../scripts/bench/report.mjs';
import { countSamples } from '../../scripts/bench/stacks.mjs';

const result = (name: string, round: number, perSecond: number): Record<string, unknown> => ({
  name,
  round,
  perSecond,
  operation: 'writes',
  callers: 4,
  p50Ms: 1.234,
  p99Ms: round,
  cpuUs: 71.4,
  loadCpuUs: 9,
});
// The second round met a busy machine, which is no merit of the other cluster.
const results = [result('this', 1, 3000), result('old', 1, 1000), result('this', 2, 1500), result('old', 2, 500)];
const measured = { results, names: ['this', 'old'], callers: [4] };

it('has the median with the least and the most, and ratios turn by turn', () => {
  expect(median([3, 1, 2])).toBe(2);
  expect(table({ ...measured, operation: 'writes' }).split('\n')).toEqual([
    '| writes, callers | 4 |',
    '| --- | --- |',
    '| this: writes/s | 2,250 (1,500–3,000) |',
    '| old: writes/s | 750 (500–1,000) |',
    '| this / old | 3 |',
    '| this: p50 · p99 ms | 1.2 · 1.5 |',
    '| old: p50 · p99 ms | 1.2 · 1.5 |',
    '| this: CPU time of the servers · the load with its start, µs each | 71 · 9 |',
    '| old: CPU time of the servers · the load with its start, µs each | 71 · 9 |',
  ]);
});

it('draws a line for each cluster in each panel, and only numbers', () => {
  const svg = chart({ ...measured, operations: ['writes'] });
  expect(svg.match(/<polyline/g)).toHaveLength(4);
  expect(svg).not.toMatch(/NaN|undefined|Infinity/);
});

it('has the target beside the ratio to etcd', () => {
  const pair = [result('this', 1, 3000), result('etcd', 1, 1000)].map((one) => ({ ...one, callers: 16 }));
  expect(table({ results: pair, names: ['this', 'etcd'], callers: [16], operation: 'writes' })).toContain(
    '| this / etcd | 3 |\n| target / etcd | 6 |',
  );
});

it('has each further figure beside its target, for each commit', () => {
  const figures = { this: [0.5, 0.714, 0.9], old: [1200, 1000, 1100] };
  const lines = Object.entries(figures).flatMap(([name, all]) =>
    all.map((figure) => ({ name, what: 'a', target: '≥ 1', figure })),
  );
  expect(targetTable(lines).split('\n')).toEqual([
    '| what | target | this | old |',
    '| --- | --- | --- | --- |',
    '| a | ≥ 1 | 0.71 (0.5–0.9) | 1,100 (1,000–1,200) |',
  ]);
});

it('counts each sample of a profile once, and the kernel only where no collector or compiler called it', () => {
  const fault = 'ffff asm_exc_page_fault ([kernel.kallsyms])';
  const copy = '7f10 __memmove_avx_unaligned_erms (libc.so.6)';
  const samples = [
    ['    7 ', fault, copy],
    ['    7 ', fault, copy, '10a0 v8::internal::Scavenger::Process (node)'],
    ['    7 ', copy],
    ['    7 ', '10b0 Builtins_LoadIC (node)'],
    ['   70 ', fault],
  ];
  const script = samples.map((lines) => `${lines.join('\n\t')}\n\n`).join('');
  const counts = { load: 1, 'JS, Node': 1, 'copy, CRC': 1, kernel: 1, compiler: 0, garbage: 1, LevelDB: 0 };
  expect(countSamples(script, (pid) => pid === 7)).toEqual(counts);
});
