// Runs the recipes that need a cluster as they are written, apart from their ports.
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { read } from '../repo/files.js';
import { temporaryDirectory } from '../support/cleanup.js';
import { freeBasePort } from '../support/ports.js';
import { isLong } from '../support/tier.js';
import { blockOf, createApplication } from './application.js';
import { blocksOf, sectionOf } from './documents.js';

const recipes = 'docs/library/table-recipes.md';

const lineOf = (key: string, email = `${key}@example.com`): string => `${JSON.stringify({ key, row: { email } })}\n`;

test('the recipes import, correct, export and subscribe to rows on three servers', async () => {
  const base = await freeBasePort();
  const withPorts = (text: string): string => text.replaceAll(/:702(\d)/g, (_, id) => `:${base + Number(id)}`);
  const server = blockOf('docs/library/running-a-service.md', 'server.ts');
  const small = Array.from({ length: isLong ? 100_000 : 2500 }, (_, n) => lineOf(`user-${100_000 + n}`));
  // Together, these rows exceed the size limit of a command.
  const large = Array.from({ length: 50 }, (_, n) => lineOf(`wide-${100 + n}`, '界'.repeat(30_000)));
  // The export writes such numbers, so the import must accept them.
  const lines = [
    lineOf('ada'),
    ...small,
    ...large,
    '{"key":"z","row":{"mass":6.02e+23,"big":1234567890123456800,"note":"\\"9007199254740993"}}\n',
  ];
  const { cwd, start, type } = createApplication({
    ...Object.fromEntries(blocksOf(recipes).flatMap(({ file, text }) => (file ? [[file, withPorts(text)]] : []))),
    'server.ts': withPorts(server.replace("{ wallets } from './v1.ts'", "{ users as wallets } from './users.ts'")),
  });
  const [importing = '', exporting = ''] = read(recipes).match(/(?<=Run `)node [^`]+/g) ?? [];
  await Promise.all(['1', '2', '3'].map((id) => start(`node server.ts ${id}`).says(/leader/)));

  writeFileSync(join(cwd, 'users.jsonl'), `${lines.slice(0, 1500).join('')}{"key":`);
  expect(await start(importing).ended).toMatchObject({ code: 1, stderr: expect.stringContaining('SyntaxError') });
  const [first, accented] = [lineOf('ada'), lineOf('zoe', 'zoé@example.com')];
  for (const [content, problem] of [
    [`${first}\r\n{"key":\n${first}`, 'line 3: SyntaxError'],
    [Buffer.from(first + accented, 'latin1'), 'line 2: Error: not UTF-8'],
    [Buffer.from(first, 'utf16le'), 'line 1: Error: not UTF-8'],
    [
      `${first}{"key":"x","row":{"id":1234567890123456789}}`,
      'line 2: Error: 1234567890123456789 would become 1234567890123456800',
    ],
    [
      `${first}{"key":"x\\\\","row":{"id":-9007199254740993,"parent":-9007199254740992}}`,
      'line 2: Error: 9007199254740993 would become',
    ],
    [`${first}{"key":"x","row":{"id":1234567890123456789.00}}`, 'line 2: Error: 1234567890123456789.00 would become'],
    [`${first}{"key":7,"row":{}}`, 'line 2: Error: key must be a string'],
    [`${first}{"key":"x"}`, 'line 2: Error: row must be an object'],
  ] as const) {
    writeFileSync(join(cwd, 'users.jsonl'), content);
    expect(await start(importing).ended).toMatchObject({ code: 1, stderr: expect.stringContaining(problem) });
  }
  await type('node correct.ts');
  expect((await start('node correct.ts').ended).stderr).toContain('the email is ada@example.org');
  writeFileSync(join(cwd, 'users.jsonl'), `${lines.join('')}\n`);
  await type(importing);
  await type(exporting);
  const exported = readFileSync(join(cwd, 'users.jsonl'), 'utf8').split(/(?<=\n)/);
  const expected = lines.with(0, lineOf('ada', 'ada@example.org'));
  expect([exported.length, exported.findIndex((line, at) => line !== expected[at])]).toEqual([expected.length, -1]);

  const live = start('node live.ts');
  await Promise.all([live.says(/^first /m), live.says(/^second \{"items":\[\{"key":"user-100019"/m)]);
  // As saved on Windows, with a byte order mark and blank lines.
  writeFileSync(join(cwd, 'users.jsonl'), `\uFEFF${lineOf('bob').trim()}\r\n\r\n \r\n`);
  await type(importing);
  await live.says(/^first .*"ada".*"bob".*"user-100018@example.com"\}\}\]\}$/m);
});

test('a backup that is restored into staging keeps its outbox, and sends nothing', async () => {
  const application = blockOf('docs/library/time-and-alarms.md', 'reminders.ts');
  const sendEmail = 'globalThis.sendEmail = async (to) => console.log(`sent to ${to}`);\n';
  const [restore] = blocksOf('', sectionOf('docs/operations/backups.md', '## Restore into staging'));
  const folder = temporaryDirectory();
  /** Appends code to the application, which ends it. */
  function instance(name: string, ending: string) {
    mkdirSync(join(folder, name));
    const code = application.replace('const { app, whileLeader } =', 'const { app, whileLeader, kv, close } =');
    return createApplication({ 'reminders.ts': `${sendEmail}${code}${ending}\nawait close();` }, join(folder, name));
  }
  const backup = join(folder, 'monday.backup');
  await instance(
    'source',
    `await app.propose(['add', 'a', 'ada', 0]);
    while (!(await app.read(['next']))) await sleep(10);
    await (await import('@raft/embedded')).saveBackup(kv, ${JSON.stringify(backup)});`,
  ).type('node reminders.ts');

  // Jobs start in order, so the sender has read the outbox before this job does.
  const staging = instance(
    'staging',
    `await new Promise((resolve) => whileLeader(resolve));
    console.log('outbox:', (await app.read(['next']))?.row.to);`,
  );
  const optedIn = instance('opted-in', "while (await app.read(['next'])) await sleep(10);");
  for (const { cwd } of [staging, optedIn]) symlinkSync(backup, join(cwd, 'monday.backup'));
  expect(await staging.type(restore!.text)).toBe('outbox: ada\n');
  expect(await optedIn.type(restore!.text.replace('=false', '=true'))).toBe('sent to ada\n');
});

test('an address that the provider rejects does not block the outbox', async () => {
  const application = blockOf('docs/library/time-and-alarms.md', 'reminders.ts');
  const { type } = createApplication({
    'reminders.ts': `globalThis.sendEmail = async (to) => {
      console.log(to);
      if (to === 'nobody') throw new Error('550 invalid recipient');
      if (to === 'bob') process.exit(0);
    };
    ${application}
    for (const [at, to] of ['nobody', 'ada', 'bob'].entries()) await app.propose(['add', String(at), to, at]);`,
  });
  expect(await type('SEND_EMAIL=true node reminders.ts')).toBe('nobody\nada\nbob\n');
});
