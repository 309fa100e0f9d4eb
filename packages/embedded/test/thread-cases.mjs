// The cases of thread.slow.test.ts, each in its own process:   node thread-cases.mjs TITLE FIXTURES-JSON
// A worker cannot load the TypeScript sources, so they use the built package. The process must exit by itself.
import assert from 'node:assert/strict';
import dns from 'node:dns';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import nodeTls from 'node:tls';
import { StorageError } from '@raft/core';
import { joinCluster } from '../dist/index.js';

const { addresses, directory, tls, clusterToken } = JSON.parse(process.argv[3]);
const stateMachine = new URL('thread-machine.mjs', import.meta.url);
const started = [];

const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

async function until(condition) {
  while (!condition()) await sleep(20);
}

async function start(options) {
  const events = [];
  const logger = (_level, _message, fields) => events.push(fields?.event);
  const cluster = await joinCluster({ logger, ...options, thread: true });
  started.push(cluster);
  const runs = [];
  const stopJob = cluster.whileLeader((context) => void runs.push(context));
  return { ...cluster, events, runs, stopJob };
}

async function keepsLock(options) {
  const { kv, events } = await start(options);
  const lock = await kv.lock('report', { ttlMs: 1500 });
  block(3000);
  assert.equal(lock.isHeld(), true);
  assert.deepEqual(await kv.tryWithLock('report', () => {}), { acquired: false });
  await lock.release();
  assert.equal(events.includes('lock_lost'), false);
}

const startWithTls = (more) => start({ id: '1', peers: { 1: addresses[0] }, directory, tls: { ...tls, ...more } });

/** Returns the TLS version that a client with these options negotiates with the member, or 'refused'. */
async function handshake(options) {
  const [host, port] = addresses[0].split(':');
  const lenient = { minVersion: 'TLSv1.2', maxVersion: 'TLSv1.3', ciphers: 'DEFAULT', ecdhCurve: 'auto' };
  const socket = nodeTls.connect({ ...tls, host, port: Number(port), ...lenient, ...options });
  try {
    await once(socket, 'secureConnect');
    return socket.getProtocol();
  } catch (error) {
    assert.match(error.code, /^ERR_SSL_.*ALERT/);
    return 'refused';
  } finally {
    socket.destroy();
  }
}

const cases = {
  async 'gives the worker the defaults of node:dns and node:net, and the environment'() {
    const expected = { order: 'ipv4first', servers: [addresses[1]], autoSelect: false, attemptMs: 1234, zone: 'a' };
    dns.setDefaultResultOrder(expected.order);
    dns.setServers(expected.servers);
    net.setDefaultAutoSelectFamily(expected.autoSelect);
    net.setDefaultAutoSelectFamilyAttemptTimeout(expected.attemptMs);
    process.env.TEST_ZONE = expected.zone;
    const { app } = await start({ ephemeral: true, stateMachine });
    assert.deepEqual(await app.read(['defaults']), expected);
  },

  async 'requires tls.DEFAULT_MIN_VERSION and DEFAULT_ECDH_CURVE'() {
    nodeTls.DEFAULT_MIN_VERSION = 'TLSv1.3';
    nodeTls.DEFAULT_ECDH_CURVE = 'P-256';
    await startWithTls();
    assert.equal(await handshake(), 'TLSv1.3');
    assert.equal(await handshake({ maxVersion: 'TLSv1.2' }), 'refused');
    assert.equal(await handshake({ ecdhCurve: 'X25519' }), 'refused');
  },

  async 'offers only the default TLS versions and ciphers'() {
    nodeTls.DEFAULT_MAX_VERSION = 'TLSv1.2';
    nodeTls.DEFAULT_CIPHERS = 'ECDHE-ECDSA-AES256-GCM-SHA384';
    await startWithTls();
    assert.equal(await handshake(), 'TLSv1.2');
    assert.equal(await handshake({ ciphers: 'ECDHE-ECDSA-AES128-GCM-SHA256' }), 'refused');
  },

  async 'prefers tls.minVersion to a lower tls.DEFAULT_MAX_VERSION'() {
    nodeTls.DEFAULT_MAX_VERSION = 'TLSv1.2';
    await startWithTls({ minVersion: 'TLSv1.3' });
    assert.equal(await handshake(), 'TLSv1.3');
  },

  async 'trusts the CAs of tls.setDefaultCACertificates'() {
    const { ca, ...own } = tls;
    nodeTls.setDefaultCACertificates([ca]);
    const peers = `1=${addresses[0]},2=${addresses[1]}`;
    const options = { peers, clusterToken, tls: { ...own, clientAuth: 'token' } };
    const all = await Promise.all(['1', '2'].map((id) => start({ ...options, id, directory: `${directory}/${id}` })));
    await Promise.all(all.map(({ ready }) => ready({ timeoutMs: 30_000 })));
  },

  async 'runs defineObjects with shared'() {
    const { app } = await start({
      directory,
      shared: true,
      stateMachine: new URL('objects-machine.mjs', import.meta.url),
    });
    assert.equal(await app.propose(['add', 'a']), 1);
    assert.equal(await app.read(['count', 'b']), 0);
    assert.deepEqual(await app.read(['$keys']), { keys: ['a'] });
  },

  'keeps a lock through a block of twice its TTL': () => keepsLock({ ephemeral: true }),

  'keeps a lock through a block with shared': () => keepsLock({ directory, shared: true }),

  async 'gives up locks and jobs after maxBlockedMs, knows it before any message, and starts the jobs again'() {
    const { kv, events, runs } = await start({ ephemeral: true, maxBlockedMs: 500 });
    const lock = await kv.lock('report', { ttlMs: 3_600_000 });
    await until(() => runs.at(-1)?.isHeld());
    const run = runs.at(-1);
    while (lock.isHeld() || run.isHeld()) block(50);
    assert.deepEqual([lock.signal.reason.code, run.signal.reason.code], ['RAFT_LEASE_LOST', 'RAFT_LEASE_LOST']);
    await until(() => runs.at(-1).token > run.token && events.includes('application_hung'));
    await lock.release();
  },

  async 'moves the jobs of a hung leader to another instance with shared'() {
    const options = { peers: `1=${addresses[0]},2=${addresses[1]}`, shared: true, maxBlockedMs: 500 };
    const all = await Promise.all(['1', '2'].map((id) => start({ ...options, id, directory: `${directory}/${id}` })));
    await until(() => all.some(({ runs }) => runs.length > 0));
    const follower = all.find(({ runs }) => runs.length === 0);
    // The block hangs both instances, and one that has a job would pass leadership back.
    await follower.stopJob();
    block(3000);
    await new Promise((resolve) => follower.whileLeader(resolve));
  },

  async 'forms a cluster with a discover function, TLS and a state machine, and hands it over'() {
    const options = {
      ephemeral: true,
      discover: async () => addresses,
      bootstrapExpect: 2,
      tls: { ...tls, ca: [Buffer.from(tls.ca)] },
      clusterToken,
      stateMachine,
    };
    const all = await Promise.all(addresses.map((listen) => start({ ...options, listen })));
    await Promise.all(all.map(({ ready }) => ready()));
    assert.equal(all[0].events.includes('option_ignored'), false);
    const leads = ({ runs }) => runs.at(-1)?.isHeld() === true;
    let leader;
    await until(() => (leader = all.find(leads)));
    const follower = all.find((one) => one !== leader);
    assert.equal(await follower.app.propose(['add']), 1);
    assert.equal(await follower.app.read(['isInWorker']), true);
    await leader.close();
    assert.equal(leader.runs.at(-1).signal.aborted, true);
    await until(() => leads(follower));
    assert.equal(await follower.app.read(['count']), 1);
  },

  async 'reports a thread that dies as a fatal error, and ends the locks and jobs'() {
    const failures = [];
    const { app, kv, runs } = await start({ ephemeral: true, stateMachine, onFatal: (error) => failures.push(error) });
    const lock = await kv.lock('report');
    await until(() => runs.length > 0);
    await Promise.allSettled([app.read(['crash'])]);
    await until(() => failures.length > 0);
    assert.equal(String(failures), "NodeStoppedError: the member's thread stopped: a bug in the state machine");
    assert.deepEqual([lock.signal.aborted, runs.at(-1).signal.aborted], [true, true]);
    await lock.release();
  },

  async 'closes no file descriptor of the application when it stops'() {
    const { kv, close } = await start({ directory });
    // The background thread creates the next segments and the snapshot.
    for (let key = 0; key < 12; key++) await kv.set(`${key}`, new Uint8Array(1e6), { timeoutMs: 30_000 });
    await kv.snapshot('1', { timeoutMs: 30_000 });
    // These reuse the numbers of the files that the member has closed.
    const descriptors = Array.from({ length: 50 }, () => openSync(stateMachine));
    await close();
    for (const fd of descriptors) closeSync(fd);
  },

  async 'rejects with the error of the member, and its class'() {
    await start({ directory });
    await assert.rejects(
      start({ directory }),
      (error) => error instanceof StorageError && error.code === 'RAFT_STORAGE_IN_USE',
    );
  },
};

await cases[process.argv[2]]();
await Promise.all(started.map(({ close }) => close()));
console.log('closed');
