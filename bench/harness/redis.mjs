// One Redis server on loopback, and the single-instance lock that the Redis documentation describes.
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError } from './flags.mjs';
import { freeAddresses, kill, start, waitFor } from './processes.mjs';

/** @import { LockTarget } from '../coordination.mjs' */

/** Redis does not queue the contenders for a lock, so they poll. */
const retryMs = 10;
const unlock = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";

/** Call this before measuring anything, so that a missing Redis does not waste a run. */
export function requireRedis() {
  if (spawnSync('redis-server', ['--version']).error !== undefined)
    throw new UsageError('--redis requires redis-server on the PATH (Debian package redis-server)');
}

/**
 * Starts the `redis-server` on the PATH, and connects to it.
 * @param {string} directory
 * @param {string[]} flags
 */
export async function startRedisServer(directory, flags = []) {
  mkdirSync(directory, { recursive: true });
  const [host, port] = (await freeAddresses(1))[0].split(':');
  const server = start('redis-server', ['--bind', host, '--port', port, '--dir', directory, ...flags]);
  const socket = await waitFor('Redis to listen', () => {
    const attempt = connect({ host, port: Number(port), noDelay: true });
    return once(attempt, 'connect').then(
      () => attempt,
      () => undefined,
    );
  });
  return { server, socket, address: `${host}:${port}` };
}

/**
 * Starts Redis with its default settings, so it has no replica and does not wait for the disk.
 * @param {string} directory
 * @returns {Promise<LockTarget>}
 */
export async function startRedis(directory) {
  const { server, socket } = await startRedisServer(directory);
  // The responses to these commands are one line each, and arrive in the order of the requests.
  const responses = createInterface(socket)[Symbol.asyncIterator]();

  /** @param {string[]} words */
  async function call(...words) {
    socket.write(`*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`);
    const { done, value } = await responses.next();
    if (done || value.startsWith('-')) throw new Error(`Redis ${words[0]} failed: ${value ?? 'connection closed'}`);
    return value;
  }

  return {
    client: {
      contender: async (name, inBackground) => async (job) => {
        const owner = randomUUID();
        while ((await call('SET', name, owner, 'NX', 'PX', '60000')) !== '+OK') await sleep(retryMs);
        await job();
        const release = call('EVAL', unlock, '1', name, owner).then((response) => {
          if (response !== ':1') throw new Error('a Redis lock was lost');
        });
        await (inBackground ? inBackground(release) : release);
      },
    },
    async stop() {
      socket.destroy();
      await kill([server]);
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
