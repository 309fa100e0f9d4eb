// Usage: quirks.mjs SUBJECT QUIRK, with quirks.c loaded. Prints "works" or the error.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { events, subjects } from './subjects.mjs';

const { FULL_DISK_ROOT = '', FULL_DISK_CONTROL = '' } = process.env;
const [subject = '', quirk = ''] = process.argv.slice(2);
const open = /** @type {import('./subjects.mjs').Subject} */ (subjects[subject]);
const directory = join(FULL_DISK_ROOT, 'data');

async function writeAndRestart() {
  writeFileSync(FULL_DISK_CONTROL, quirk);
  for (const count of [1, 2]) {
    const running = await open(directory, assert.ifError);
    await running.add(`${count}`);
    assert.equal((await running.list()).length, count);
    await running.close();
  }
}

async function closeWhileHung() {
  const running = await open(directory, assert.ifError);
  await running.add('before');
  writeFileSync(FULL_DISK_CONTROL, quirk);
  running.add('during').catch(() => 'the disk hangs');
  for (let polls = 0; !events.has('disk_stalled'); polls++) {
    assert.ok(polls < 300, 'no warning was logged');
    await sleep(100);
  }
  await running.close();
}

console.log(await (quirk === 'hung' ? closeWhileHung() : writeAndRestart()).then(() => 'works', String));
// A process cannot exit while a thread hangs.
writeFileSync(FULL_DISK_CONTROL, '');
process.exit();
