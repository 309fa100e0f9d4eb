// The queues that the tasks benchmark compares. Each has three servers that sync to disk, and commits on two.
import { mkdtempSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { stateMachine, tasks } from '../workers/tasks-application.mjs';
import { startPostgres } from './postgres.mjs';
import { freeAddresses, importFrom, kill, startWorker } from './processes.mjs';

/** @typedef {import('../workers/tasks-application.mjs').Payload} Payload */

/**
 * @typedef {object} TaskQueue
 * @property {(payload: Payload) => Promise<unknown>} add
 * @property {(payloads: Payload[], serialKey?: string) => Promise<unknown>} addMany
 * @property {() => Promise<unknown>} [prepare] Runs before a backlog is drained.
 * @property {() => Promise<boolean>} isIdle
 * @property {(handler: (payload: Payload) => void) => Promise<() => Promise<unknown>>} work Returns a function that stops the worker.
 * @property {() => Promise<number>} [cpuMicros] Of the servers and this process.
 * @property {() => Promise<unknown>} stop
 */

/** @type {(parent: string, concurrency: number) => Promise<TaskQueue>} */
export async function startRaft(parent, concurrency) {
  const peers = Object.fromEntries((await freeAddresses(3)).map((address, at) => [at + 1, address]));
  /** @type {import('../../scripts/child.mjs').Child<import('../workers/tasks-member.mjs').Commands>[]} */
  const members = await Promise.all(
    Object.keys(peers).map((id) =>
      startWorker('tasks-member', { id, peers, directory: mkdtempSync(join(parent, 'node-')) }),
    ),
  );
  /** @type {typeof import('@raft/service')} */
  const { connect } = await importFrom('@raft/service');
  const { tcpConnector } = await importFrom('@raft/transport-tcp');
  const client = connect({ peers, connector: tcpConnector(), stateMachine, timeoutMs: 30_000 });
  return {
    add: (payload) => client.propose(['add', [payload]]),
    addMany: (payloads, serialKey) => client.propose(['add', payloads, serialKey]),
    async isIdle() {
      const { ready, running } = (await client.read(['taskStats'])).send ?? {};
      return ready === undefined && running === undefined;
    },
    async work(send) {
      const worker = tasks.work(client, { send }, { concurrency, onError() {} });
      return () => worker.stop();
    },
    async cpuMicros() {
      const { system, user } = process.cpuUsage();
      return (await Promise.all(members.map(({ call }) => call('cpuMicros')))).reduce((a, b) => a + b, system + user);
    },
    stop: () => (client.close(), kill(members.map(({ child }) => child))),
  };
}

/**
 * @param {string} parent
 * @param {string} peers A directory in which the peers are installed.
 */
async function startDatabase(parent, peers) {
  /** @param {string} name */
  const load = (name) => import(pathToFileURL(createRequire(resolve(peers, 'package.json')).resolve(name)).href);
  const { Pool } = (await load('pg')).default;
  const server = await startPostgres(parent);
  const connectionString = `postgres://postgres@${server.target.postgres}/postgres`;
  const pool = new Pool({ connectionString, max: 25 });
  pool
    .on('error', console.error)
    .on('connect', (/** @type {NodeJS.EventEmitter} */ client) => client.on('error', console.error));
  /** @param {string} rows */
  const lacks = async (rows) => (await pool.query(`select 1 from ${rows} limit 1`)).rowCount === 0;
  return { load, pool, connectionString, lacks, stop: () => pool.end().then(() => server.stop()) };
}

/**
 * Uses the settings of its performance guide: a local queue, and batched completions.
 * @type {(parent: string, peers: string) => Promise<TaskQueue>}
 */
export async function startGraphile(parent, peers) {
  const { lacks, load, pool, stop } = await startDatabase(parent, peers);
  const { Logger, makeWorkerUtils, run } = await load('graphile-worker');
  const common = { pgPool: pool, logger: new Logger(() => () => {}) };
  const utils = await makeWorkerUtils(common);
  await utils.migrate();
  return {
    add: (payload) => utils.addJob('send', payload),
    addMany: (payloads) => utils.addJobs(payloads.map((payload) => ({ identifier: 'send', payload }))),
    prepare: () => pool.query('vacuum analyze graphile_worker._private_jobs'),
    isIdle: () => lacks('graphile_worker._private_jobs'),
    async work(send) {
      const worker = { concurrentJobs: 24, localQueue: { size: 500 }, completeJobBatchDelay: 0, failJobBatchDelay: 0 };
      const runner = await run({
        ...common,
        noHandleSignals: true,
        crontab: '',
        preset: { worker },
        taskList: { send },
      });
      return () => runner.stop();
    },
    stop: () => utils.release().then(stop),
  };
}

/**
 * Uses NOTIFY, the shortest polling interval, large batches, and no pause after a full batch.
 * @type {(parent: string, peers: string) => Promise<TaskQueue>}
 */
export async function startBoss(parent, peers) {
  const { connectionString, lacks, load, pool, stop } = await startDatabase(parent, peers);
  const { PgBoss } = await load('pg-boss');
  const boss = new PgBoss({ connectionString, max: 25, useListenNotify: true, schedule: false });
  await boss.on('error', console.error).start();
  await boss.createQueue('send', { notify: true });
  return {
    add: (payload) => boss.send('send', payload),
    addMany: (payloads) =>
      boss.insert(
        'send',
        payloads.map((data) => ({ data })),
      ),
    prepare: () => pool.query('vacuum analyze pgboss.job'),
    isIdle: () => lacks("pgboss.job where name = 'send' and state < 'completed'"),
    async work(send) {
      const polling = { pollingIntervalSeconds: 0.5, notifyPollingIntervalSeconds: 0.5, burstWhenBatchFull: true };
      const handler = async (/** @type {{ data: Payload }[]} */ jobs) => jobs.forEach(({ data }) => send(data));
      await boss.work('send', { ...polling, batchSize: 1000, localConcurrency: 2 }, handler);
      return () => boss.offWork('send');
    },
    stop: () => boss.stop({ graceful: false }).then(stop),
  };
}
