import { mkdtempSync } from 'node:fs';
import { Agent, get } from 'node:http';
import { join } from 'node:path';
import { againstFlag, checkoutsOf, pairedRatios, rotated } from './harness/compare.mjs';
import { count, positive, toggle } from './harness/flags.mjs';
import { cpuMs, freeAddresses, kill, startWorker, waitFor } from './harness/processes.mjs';
import { requireRedis, startRedisServer } from './harness/redis.mjs';
import { failuresOf, median, medianAndRange, sum } from './harness/report.mjs';

/** @typedef {import('./harness/flags.mjs').Values<typeof flags>} Options */
/** @typedef {{ name: string, checkout?: string, redisFlags?: string[] }} Subject */

export const description = `Runs the middleware of the Express example on three instances, with the stores' default options. Each request
counts toward its user's rate limit and loads that user's session. The CPU time includes Redis, but not the load generator.`;

export const flags = {
  against: againstFlag,
  redis: toggle('compare with connect-redis and rate-limit-redis on one redis-server, with and without fsync'),
  connections: count(60, 'concurrent requests'),
  users: count(300, 'logged-in users, each with its own address'),
  'warm-up': count(40_000, 'requests before the first measurement, so that the JIT compiler has finished'),
  seconds: positive(6, 'duration of a measurement'),
  rounds: count(3, 'measurements of each store'),
};

/** @type {(options: Options, directory: string) => Promise<import('./harness/report.mjs').Report>} */
export async function run(options, directory) {
  if (options.redis) requireRedis();
  /** @type {Subject[]} */
  const subjects = [...checkoutsOf(options.against, directory)].map(([name, checkout]) => ({ name, checkout }));
  if (options.redis)
    subjects.push(
      { name: 'Redis with fsync', redisFlags: ['--appendonly', 'yes', '--appendfsync', 'always'] },
      { name: 'Redis', redisFlags: [] },
    );
  const running = [];
  for (const subject of subjects) {
    console.error(`warming up: ${subject.name}`);
    running.push(await start(subject, options, mkdtempSync(join(directory, 'web-'))));
  }
  /** @type {Awaited<ReturnType<Awaited<ReturnType<typeof start>>['measure']>>[]} */
  const results = [];
  for (let round = 0; round < options.rounds; round++)
    for (const { measure } of rotated(running, round)) results.push(await measure());
  for (const { stop } of running) await stop();
  /** @type {(name: string, figure: Exclude<keyof (typeof results)[0], 'store'>) => number[]} */
  const samples = (name, figure) => results.filter(({ store }) => store === name).map((result) => result[figure]);
  const table = subjects.map(({ name }) => ({
    store: name,
    'requests/s': medianAndRange(samples(name, 'perSecond')),
    'this / store': median(pairedRatios(samples('this', 'perSecond'), samples(name, 'perSecond'))),
    'p50 ms': median(samples(name, 'p50Ms')),
    'p99 ms': median(samples(name, 'p99Ms')),
    'CPU ms/request': median(samples(name, 'cpuMsPerRequest')),
    failed: sum(samples(name, 'failed')),
  }));
  return { results, tables: [table], failures: failuresOf({ 'requests failed': sum(samples('this', 'failed')) > 0 }) };
}

/**
 * @param {Subject} subject
 * @param {Options} options
 * @param {string} directory
 */
async function start({ name, checkout, redisFlags }, { connections, users, seconds, 'warm-up': warmUp }, directory) {
  const redis = redisFlags && (await startRedisServer(directory, redisFlags));
  redis?.socket.destroy();
  const discover = await freeAddresses(3);
  /** @type {import('../scripts/child.mjs').Child<typeof import('./workers/web-instance.mjs').commands>[]} */
  const instances = await Promise.all(
    discover.map((listen, at) =>
      startWorker('web-instance', {
        redis: redis?.address,
        checkout,
        discover,
        listen,
        directory: join(directory, `${at}`),
      }),
    ),
  );
  const addresses = await Promise.all(instances.map((instance) => instance.call('address')));
  const processes = [...instances.map(({ child }) => child), ...(redis ? [redis.server] : [])];
  const agent = new Agent({ keepAlive: true });
  /** @type {string[]} */
  const cookies = [];

  /**
   * Resolves with undefined if the request fails.
   * @type {(instance: number, path: string, user: number) => Promise<import('node:http').IncomingMessage | undefined>}
   */
  const request = (instance, path, user) =>
    new Promise((resolve) => {
      const headers = {
        cookie: cookies[user] ?? '',
        'x-forwarded-for': `10.${user >> 16}.${(user >> 8) & 255}.${user & 255}`,
      };
      get(`http://${addresses[instance % 3]}${path}`, { agent, headers }, (response) =>
        response
          .resume()
          .on('close', () => resolve(response.complete && response.statusCode === 200 ? response : undefined)),
      ).on('error', () => resolve(undefined));
    });

  async function load({ durationMs = Infinity, requests = Infinity }) {
    /** @type {number[]} */
    const latencies = [];
    let sent = 0;
    const cpuBefore = sum(processes.map(cpuMs));
    const startedAt = performance.now();
    await Promise.all(
      Array.from({ length: connections }, async (_, connection) => {
        for (let at = startedAt; at < startedAt + durationMs && sent < requests; at = performance.now())
          if (await request(connection, '/me', sent++ % users)) latencies.push(performance.now() - at);
      }),
    );
    const perSecond = (1000 * latencies.length) / (performance.now() - startedAt);
    latencies.sort((a, b) => a - b);
    return {
      perSecond,
      p50Ms: median(latencies),
      p99Ms: latencies[Math.floor(0.99 * latencies.length)],
      cpuMsPerRequest: (sum(processes.map(cpuMs)) - cpuBefore) / latencies.length,
      failed: sent - latencies.length,
    };
  }

  for (let user = 0; user < users; user++)
    cookies.push(
      await waitFor(
        'a login',
        async () => (await request(user, '/login', user))?.headers['set-cookie']?.[0].split(';')[0],
      ),
    );
  await load({ requests: warmUp });
  return {
    async measure() {
      // The servers were idle while other stores ran. They may be closing connections, and take a while to regain speed.
      agent.destroy();
      await load({ requests: warmUp / 4 });
      return { store: name, ...(await load({ durationMs: 1000 * seconds })) };
    },
    stop: () => kill(processes),
  };
}
