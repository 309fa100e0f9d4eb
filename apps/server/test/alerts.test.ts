import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const alerts = join(import.meta.dirname, '../deploy/prometheus/alerts.yaml');

test('the alert that advises a repair warns that it discards writes', () => {
  const lines = readFileSync(alerts, 'utf8').split('\n');
  expect(lines.filter((line) => line.includes('--repair'))).toEqual([
    expect.stringMatching(/discards the writes.*acknowledged/),
  ]);
});
