// Usage: sweep.mjs SUBJECT SCENARIO DISK OFFSET STEP, with preload.c loaded. Runs the scenario with a disk that fills up
// after OFFSET writes, then STEP writes later, and so on. Prints the number of cases.
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { subjects } from './subjects.mjs';

const { FULL_DISK_ROOT = '', FULL_DISK_CONTROL = '' } = process.env;
const [subject = '', scenario = '', disk = '', offset = '0', step = '1'] = process.argv.slice(2);
const open = /** @type {import('./subjects.mjs').Subject} */ (subjects[subject]);
const control = openSync(FULL_DISK_CONTROL, 'r+');
/** How long an operation may go on after the disk has filled up. This decides only which failures the sweep reaches. */
const fullMs = 60;
/** The scopes of preload.c. With `once`, a single call of the first scope fails. */
const scope = Math.max(0, ['writes', 'allocations', 'reserve'].indexOf(disk));

class Fault {
  #wasReached = false;

  /** Fails write number `first`, and all later ones if `staysFull` is set. */
  constructor(/** @type {number} */ first, /** @type {boolean} */ staysFull) {
    this.first = first;
    this.staysFull = staysFull;
  }

  start() {
    writeSync(control, Int32Array.of(0, this.first, this.staysFull ? 2 ** 31 - 1 : this.first, scope), 0, 16, 0);
  }

  get wasReached() {
    const state = new Int32Array(2);
    readSync(control, state, 0, 8, 0);
    const [count = 0, first = 0] = state;
    return (this.#wasReached ||= first > 0 && count >= first);
  }

  end() {
    this.#wasReached = this.wasReached;
    writeSync(control, new Int32Array(3), 0, 12, 0);
  }

  /** Resolves with whether `operation` succeeded. Aborts it if it waits for space. */
  async attempt(/** @type {(signal: AbortSignal) => Promise<unknown>} */ operation) {
    const waiting = new AbortController();
    const timer = setInterval(() => this.wasReached && waiting.abort(), fullMs);
    try {
      await operation(waiting.signal);
      return true;
    } catch (error) {
      if (this.wasReached) return false;
      throw error;
    } finally {
      clearInterval(timer);
    }
  }
}

/** @typedef {(directory: string, fault: Fault, acknowledged: string[]) => Promise<void>} Scenario */

/** @type {Scenario} */
async function startWriteStop(directory, fault, acknowledged) {
  /** @type {import('./subjects.mjs').Running | undefined} */
  let started;
  let hasFailed = false;
  fault.start();
  await fault.attempt(async () => (started = await open(directory, () => (hasFailed = true))));
  const running = started;
  if (running === undefined) return;
  if (await fault.attempt((signal) => running.add('during', signal))) acknowledged.push('during');
  if (!fault.staysFull && fault.wasReached) {
    // Unless the node has stopped, it must accept writes again without a restart.
    await addOnceFree(running, 'resumed', acknowledged).catch((error) => assert.ok(hasFailed, error));
  }
  const closing = fault.attempt(running.close);
  // The node survives these faults, and would complete its first start if space were freed before it has stopped.
  if (scope > 0) await closing;
  // A client may wait for space to close its session.
  await fault.attempt((signal) => Promise.race([closing, sleep(60_000, undefined, { signal, ref: false })]));
  if (!hasFailed) await Promise.race([closing, sleep(fullMs)]);
  fault.end();
  await closing;
}

/**
 * A leader rejects writes until it has noticed the free space.
 * @type {(running: import('./subjects.mjs').Running, key: string, acknowledged: string[]) => Promise<void>}
 */
async function addOnceFree(running, key, acknowledged) {
  for (let attempts = 1; ; attempts++) {
    try {
      await running.add(key);
      return void acknowledged.push(key);
    } catch (error) {
      if (/** @type {{ code?: string }} */ (error).code !== 'RAFT_STORAGE_FULL' || attempts === 1000) throw error;
      await sleep(20);
    }
  }
}

/** @type {(directory: string, key: string, acknowledged: string[]) => Promise<void>} */
async function restartAndAdd(directory, key, acknowledged) {
  const running = await open(directory, assert.ifError);
  await running.add(key);
  acknowledged.push(key);
  checkKeys(await running.list(), acknowledged);
  await running.close();
}

/** @type {(keys: string[], acknowledged: string[]) => void} */
function checkKeys(keys, acknowledged) {
  assert.deepEqual(keys.filter((key) => acknowledged.includes(key)).toSorted(), acknowledged.toSorted());
}

const prepared = join(FULL_DISK_ROOT, 'prepared');
if (scenario === 'existing') await restartAndAdd(prepared, 'before', []);

/** @type {Record<string, Scenario>} */
const scenarios = {
  new: startWriteStop,
  async existing(directory, fault, acknowledged) {
    cpSync(prepared, directory, { recursive: true });
    acknowledged.push('before');
    await startWriteStop(directory, fault, acknowledged);
  },
  async takeover(directory, fault, acknowledged) {
    // The host closes during the fault, so its own failure does not matter.
    const host = await open(directory, () => {});
    const guests = [await open(directory, assert.ifError), await open(directory, assert.ifError)];
    await guests[0]?.add('before');
    acknowledged.push('before');
    fault.start();
    await fault.attempt(host.close);
    // These calls stay in flight across the fault.
    const during = guests.map((guest, at) =>
      guest.add(`during ${at}`).then(
        () => acknowledged.push(`during ${at}`),
        (error) => assert.equal(error.code, 'RAFT_STORAGE_FULL', error),
      ),
    );
    await fault.attempt((signal) => Promise.race([Promise.all(during), sleep(60_000, 0, { signal, ref: false })]));
    fault.end();
    await Promise.all(during);
    for (const [at, guest] of guests.entries()) {
      await addOnceFree(guest, `after ${at}`, acknowledged);
      checkKeys(await guest.list(), acknowledged);
    }
    await Promise.all(guests.map((guest) => guest.close()));
  },
};

let cases = 0;
const staysFull = disk !== 'once';
for (let first = 1 + Number(offset); ; first += Number(step), cases++) {
  console.error(`write ${first} fails ${staysFull ? 'and the disk stays full' : 'once'}`);
  const parent = mkdtempSync(join(FULL_DISK_ROOT, 'case-'));
  const directory = join(parent, 'data');
  const fault = new Fault(first, staysFull);
  /** @type {string[]} */
  const acknowledged = [];
  await scenarios[scenario]?.(directory, fault, acknowledged);
  fault.end();
  await restartAndAdd(directory, 'restarted', acknowledged);
  rmSync(parent, { recursive: true });
  if (!fault.wasReached) break;
}
console.log(cases);
