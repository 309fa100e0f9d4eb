// Runs the recipes that need a cluster as they are written, apart from their ports.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { freeBasePort } from '../support/ports.js';
import { isLong } from '../support/tier.js';
import { blockOf, createApplication } from './application.js';
import { blocksOf } from './documents.js';

const recipes = 'docs/library/table-recipes.md';

const lineOf = (key: string, email = `${key}@example.com`, table?: string): string =>
  `${JSON.stringify({ table, key, row: { email } })}\n`;

test('the recipes import, correct, export and subscribe to rows on three servers', async () => {
  const base = await freeBasePort();
  const withPorts = (text: string): string => text.replaceAll(/:702(\d)/g, (_, id) => `:${base + Number(id)}`);
  const server = blockOf('docs/library/running-a-service.md', 'server.ts');
  const small = Array.from({ length: isLong ? 100_000 : 2500 }, (_, n) => lineOf(`user-${100_000 + n}`));
  // Together, these rows exceed the size limit of a command.
  const large = Array.from({ length: 50 }, (_, n) =>
    lineOf(`wide-${100 + n}`, `${'w'.repeat(90_000)}${n}@example.com`),
  );
  const lines = [lineOf('ada'), ...small, ...large];
  const { cwd, start, type } = createApplication(
    {
      ...Object.fromEntries(blocksOf(recipes).flatMap(({ file, text }) => (file ? [[file, withPorts(text)]] : []))),
      'server.ts': withPorts(server.replace("{ wallets } from './v1.ts'", "{ users as wallets } from './users.ts'")),
    },
    undefined,
    { RAFT_PEERS: withPorts('127.0.0.1:7021'), RAFT_TRANSPORT: 'tcp', RAFT_TIMEOUT: '1m' },
  );
  const [importing = '', exporting = '', correcting = ''] = blocksOf(recipes)
    .filter(({ language }) => language === 'sh')
    .map(({ text }) => text.trim());
  const failure = (code: number, text: string) => ({ code, stderr: expect.stringMatching(text) });
  await Promise.all(['1', '2', '3'].map((id) => start(`node server.ts ${id}`).says(/leader/)));

  // The final export shows that only the lines before a rejected one have left a row.
  const kept = [1, 2, 3, 4].map((n) => lineOf(`zoe-${n}`));
  const [first, atSecond] = [lineOf('eve'), 'stopped at line 2 .*'];
  for (const [content, code, problem] of [
    ['', 2, 'the input is empty'],
    [`${first}{"key":"x","row":{"email":"x@example.com","cents":12345678901234567.89}}`, 2, 'line 2 has 1234'],
    [kept[0] + lineOf('x', undefined, 'orders'), 1, `${atSecond}it is a row of orders`],
    [kept[1] + lineOf('zoe-2', 'new@example.com'), 1, `${atSecond}RAFT_DUPLICATE_KEY`],
    [`${kept[2]}{"key":"x","row":{"email":"x@example.com","cents":"5"}}`, 1, `${atSecond}cents`],
    [`${kept[3]}{"key":7,"row":{"email":"x@example.com"}}`, 1, `${atSecond}string`],
  ] as const) {
    writeFileSync(join(cwd, 'users.jsonl'), content);
    expect(await start(importing).ended).toMatchObject(failure(code, problem));
  }
  writeFileSync(join(cwd, 'users.jsonl'), lines.with(1500, lineOf('x', 'ada@example.com')).join(''));
  const { code, stderr } = await start(`${importing} --output json`).ended;
  const cause = { code: 'RAFT_DUPLICATE_VALUE', table: 'users', key: 'x', index: 'byEmail' };
  expect([code, JSON.parse(stderr)]).toMatchObject([1, { error: { cause, skip: 1500 } }]);
  writeFileSync(join(cwd, 'users.jsonl'), lines.join(''));
  await type(`${importing} --skip 1500`);

  await type(correcting);
  expect(await start(correcting).ended).toMatchObject(failure(1, 'the email is ada@example.org'));
  await type(exporting);
  const exported = readFileSync(join(cwd, 'users.jsonl'), 'utf8').split(/(?<=\n)/);
  const expected = [...lines, ...kept]
    .with(0, lineOf('ada', 'ada@example.org'))
    .map((line) => `{"table":"users",${line.slice(1)}`);
  expect([exported.length, exported.findIndex((line, at) => line !== expected[at])]).toEqual([expected.length, -1]);

  const live = start('node live.ts');
  await Promise.all([live.says(/^first /m), live.says(/^second \{"items":\[\{"key":"user-100019"/m)]);
  // As saved on Windows, with a byte order mark and blank lines.
  writeFileSync(join(cwd, 'users.jsonl'), `\uFEFF${lineOf('bob', undefined, 'users').trim()}\r\n\r\n \r\n`);
  await type(importing);
  await live.says(/^first .*"ada".*"bob".*"user-100018@example.com"\}\}\]\}$/m);
});
