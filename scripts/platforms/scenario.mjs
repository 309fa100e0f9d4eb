// The cluster scenario of `pnpm test:platforms`. Each member is a process that runs tests/platforms/project/member.mjs.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { get } from 'node:http';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

/** Only catches hangs. */
const timeoutMs = 120_000;

/**
 * @param {string[]} command Starts one member.
 * @param {{ cwd: string, env: NodeJS.ProcessEnv, isNext?: boolean }} options
 */
export async function runScenario([file, ...args], { cwd, env, isNext = false }) {
  const ports = await freePorts(10);
  /** @type {(id: number) => string} */
  const address = (id) => `127.0.0.1:${ports[id - 1]}`;
  /** @type {(id: number) => number} */
  const httpPort = (id) => ports[id + 4];
  /** @type {(name: string | number) => string} */
  const path = (name) => join(cwd, 'data', String(name));
  /** @type {import('node:child_process').ChildProcess[]} */
  const members = [];
  /** @type {(id: number) => number | string | null} */
  const exitStatus = (id) => members[id].exitCode ?? members[id].signalCode;
  const founders = [1, 2, 3];
  const everyone = [...founders, 4];

  /** @type {(id: number, overrides?: NodeJS.ProcessEnv) => void} */
  const start = (id, overrides) => {
    // Under Wine, Node.js cannot write to a Unix pipe.
    const log = openSync(path(`${id}.log`), 'a');
    const settings = {
      DISCOVER: founders.map(address).join(),
      LISTEN: address(id),
      DATA_DIR: path(id),
      THREAD: String(id === 2),
      HOSTNAME: '127.0.0.1',
      PORT: String(httpPort(id)),
    };
    members[id] = spawn(file, args, { cwd, env: { ...env, ...settings, ...overrides }, stdio: ['ignore', log, log] });
    members[id].on('error', console.error);
    closeSync(log);
  };
  /** @param {number} id */
  const exited = async (id) => {
    if (exitStatus(id) === null) await once(members[id], 'exit', { signal: AbortSignal.timeout(timeoutMs) });
    return exitStatus(id);
  };
  /** @param {number} id */
  const kill = async (id) => {
    members[id].kill('SIGKILL');
    await exited(id);
  };
  /**
   * Resolves as soon as the headers arrive, which is when a browser follows a redirect. Waits for a member that is starting.
   * @type {(id: number, target: string, cookie?: string) => Promise<import('node:http').IncomingMessage>}
   */
  const request = async (id, target, cookie = '') => {
    const options = { agent: false, headers: { cookie }, signal: AbortSignal.timeout(timeoutMs) };
    while (exitStatus(id) === null) {
      try {
        return (await once(get(`http://127.0.0.1:${httpPort(id)}/${target}`, options), 'response'))[0];
      } catch (error) {
        if (/** @type {NodeJS.ErrnoException} */ (error).code !== 'ECONNREFUSED') throw error;
        await sleep(100);
      }
    }
    throw new Error(`member ${id} exited with ${exitStatus(id)}`);
  };
  /** @type {(id: number, command: string, argument?: string, cookie?: string) => Promise<unknown>} */
  const call = async (id, command, argument = '', cookie) => {
    const response = await request(id, `${command}?argument=${encodeURIComponent(argument)}`, cookie);
    const body = await text(response);
    assert.equal(response.statusCode, 200, `${command} failed on member ${id}: ${body}`);
    return JSON.parse(body).result;
  };
  /** @type {(ids: number[], command: string, argument?: string) => Promise<unknown[]>} */
  const callAll = (ids, command, argument) => Promise.all(ids.map((id) => call(id, command, argument)));
  /** @param {number[]} ids */
  const verify = async (ids) => {
    await callAll(ids, 'ready');
    for (const batch of ['before', 'after']) await callAll(ids, 'verify', batch);
  };

  try {
    console.log('form a cluster and write');
    for (const id of founders) start(id);
    await callAll(founders, 'ready');
    await call(1, 'write', 'before');

    console.log('refuse a directory that is in use');
    start(5, { DATA_DIR: path(1) });
    assert.equal(await exited(5), 1);
    assert.match(readFileSync(path('5.log'), 'utf8'), /RAFT_STORAGE_IN_USE/);

    console.log('kill the leader, write, take snapshots and restart it');
    let leader = 0;
    while (leader === 0) {
      await call(1, 'verify', 'before');
      leader = (await callAll(founders, 'role')).indexOf('leader') + 1;
    }
    await kill(leader);
    const survivors = founders.filter((id) => id !== leader);
    await call(survivors[0], 'write', 'after');
    await callAll(survivors, 'snapshot');
    start(leader);
    await verify([leader]);

    console.log('save a backup and replace it');
    for (const id of [1, 2]) await call(id, 'backup', path('backup'));

    console.log('add a member');
    start(4);
    await verify([4]);

    console.log('kill and restart all members, and compare their state');
    await Promise.all(everyone.map(kill));
    for (const id of everyone) start(id);
    await verify(everyone);
    assert.equal(await call(1, 'check'), true);

    console.log('stop gracefully');
    for (const id of everyone.toReversed()) {
      if (isNext) members[id].kill('SIGTERM');
      else await call(id, 'close');
      assert.equal(await exited(id), 0);
      if (isNext) assert.match(readFileSync(path(`${id}.log`), 'utf8'), /cluster closed/);
    }

    console.log('restore the backup');
    for (const id of founders) start(id, { DATA_DIR: path(`restored-${id}`), BACKUP: path('backup') });
    await verify(founders);

    if (isNext) {
      console.log('recognize an error from another bundle');
      const expected = { name: 'CommandRejectedError', instanceOf: ['RaftError', 'CommandRejectedError'] };
      assert.deepEqual(await call(1, 'describeError'), expected);
    } else {
      console.log('follow login redirects to another member');
      for (let round = 0; round < 60; round++) {
        const login = await request(founders[round % 3], 'login');
        const cookie = login.headers['set-cookie']?.[0].split(';')[0];
        assert.equal(await call(founders[(round + 1) % 3], 'user', '', cookie), 'ada', `lost login ${round + 1}`);
        await text(login);
      }
    }
  } finally {
    await Promise.all(members.map((_, id) => kill(id)));
  }
}

/**
 * Stays below the ephemeral range, so that no outgoing connection takes the port of a member while it restarts.
 * @param {number} count
 */
async function freePorts(count) {
  const ports = [];
  for (let port = randomInt(30_000, 32_000); ports.length < count; port++) {
    const server = createServer().listen(port, '127.0.0.1');
    if (await once(server, 'listening').catch(() => false)) ports.push(port);
    await once(server.close(), 'close');
  }
  return ports;
}
