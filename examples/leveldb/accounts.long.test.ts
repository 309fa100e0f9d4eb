import { randomBytes } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { stateMachineSuite } from '@raft/testkit';
import { testSuite } from '@raft/testkit/vitest';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../../tests/support/cleanup.js';
import { Accounts } from './accounts.ts';

testSuite(
  stateMachineSuite({
    name: 'the accounts',
    create() {
      const accounts = new Accounts(temporaryDirectory());
      onTestFinished(() => accounts.close());
      return accounts;
    },
    commands: [5, -2, -9, 7, 1].flatMap((amount) => ['ada', 'bob'].map((account) => ({ account, amount }))),
    queries: ['ada', 'bob'],
  }),
);

test('restore frees the old state before it reads a stored snapshot, but not before it reads a backup', async () => {
  const directory = temporaryDirectory();
  const diskBytes = () => readdirSync(directory).reduce((sum, name) => sum + statSync(join(directory, name)).size, 0);
  const accounts = new Accounts(directory);
  onTestFinished(() => accounts.close());
  const names = Array.from({ length: 20_000 }, () => randomBytes(50).toString('hex'));
  await accounts.apply(names.map((account, at) => ({ index: at + 1, term: 1, command: { account, amount: 1 } })));
  const before = diskBytes();

  await expect(accounts.restore(Readable.from([Buffer.from('invalid\n')]), 0)).rejects.toThrow('JSON');
  expect(await accounts.query(names[0]!)).toBe(1);

  async function* snapshot() {
    expect(diskBytes()).toBeLessThan(before / 10);
    yield Buffer.from('["ada",5]\n');
    expect([await accounts.appliedIndex(), await accounts.query('ada')]).toEqual([0, 0]);
  }
  await accounts.restore(snapshot(), 30_000);
  expect([await accounts.appliedIndex(), await accounts.query('ada')]).toEqual([30_000, 5]);
});
