import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';

const alerts = join(import.meta.dirname, '../deploy/prometheus/alerts.yaml');

// All of alert-cases.yaml takes 10 s of CPU time, so prometheus.long.test.ts runs it.
test('alerts as soon as the results of a member differ', (context) => {
  const input_series = [
    { series: 'raft_results_differ{instance="a"}', values: '0 0' },
    { series: 'raft_results_differ{instance="b"}', values: '0 1' },
  ];
  const check = {
    expr: 'count by (instance) (ALERTS{alertname="RaftResultsDiffer", alertstate="firing", severity="critical"})',
    eval_time: '1m',
    exp_samples: [{ labels: '{instance="b"}', value: 1 }],
  };
  const tests = [{ interval: '1m', input_series, promql_expr_test: [check] }];
  const file = join(temporaryDirectory(), 'cases.yaml');
  writeFileSync(file, JSON.stringify({ rule_files: [alerts], tests }));
  const tested = spawnSync('promtool', ['test', 'rules', file], { encoding: 'utf8' });
  if (tested.error !== undefined) return context.skip('needs promtool (Debian package prometheus)');
  expect([tested.status, tested.stderr]).toEqual([0, '']);
});

test('the alert that advises a repair warns that it discards writes', () => {
  const lines = readFileSync(alerts, 'utf8').split('\n');
  expect(lines.filter((line) => line.includes('--repair'))).toEqual([
    expect.stringMatching(/discards the writes.*acknowledged/),
  ]);
});
