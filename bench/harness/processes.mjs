// Child processes, their resource usage, and the checkouts that they run from.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { startChild } from '../../scripts/child.mjs';
import { UsageError } from './flags.mjs';

/** @import { ChildProcess, StdioOptions } from 'node:child_process' */
/** @import { AnyCommands, Child } from '../../scripts/child.mjs' */

export const root = resolve(import.meta.dirname, '../..');
export const clientProgram = join(root, 'apps/client/dist/main.js');

/** @param {string} name */
export const workerProgram = (name) => join(root, `bench/workers/${name}.mjs`);

/** @param {string} checkout */
export const isBuilt = (checkout) => existsSync(resolve(checkout, 'packages/core/dist'));

/**
 * Imports a package entry point from a built checkout.
 * @param {string} specifier
 * @param {string} checkout
 */
export async function importFrom(specifier, checkout = root) {
  if (!isBuilt(checkout)) throw new UsageError(`${checkout} is not a built checkout`);
  return import(pathToFileURL(createRequire(resolve(checkout, 'package.json')).resolve(specifier)).href);
}

/** @type {Set<ChildProcess>} */
const running = new Set();

/**
 * @param {string} program
 * @param {(string | number)[]} args
 * @param {StdioOptions} stdio
 */
export function start(program, args, stdio = ['pipe', 'ignore', 'inherit']) {
  return track(spawn(program, args.map(String), { stdio }));
}

/**
 * Starts a program in `workers/`, passes it `options` as JSON, and waits until it accepts calls.
 * @template {AnyCommands} Commands
 * @param {string} name
 * @param {object} options
 * @returns {Promise<Child<Commands>>}
 */
export async function startWorker(name, options) {
  /** @type {Child<Commands>} */
  const worker = startChild(workerProgram(name), [JSON.stringify(options)]);
  track(worker.child);
  await worker.ready();
  return worker;
}

/**
 * Registers a process for {@link kill} and {@link killAll}.
 * @param {ChildProcess} child
 */
export function track(child) {
  running.add(child);
  child.on('exit', () => running.delete(child));
  return child;
}

/**
 * Kills processes and waits until they have exited.
 * @param {ChildProcess[]} children
 */
export async function kill(children) {
  const alive = children.filter((child) => running.has(child));
  for (const child of alive) child.kill('SIGKILL');
  await Promise.all(alive.map((child) => once(child, 'exit')));
}

export function killAll() {
  for (const child of running) child.kill('SIGKILL');
}

/**
 * Runs a Node.js program and returns what it printed.
 * @param {(string | number)[]} args
 */
export async function runNode(args) {
  const child = start(process.execPath, args, ['ignore', 'pipe', 'inherit']);
  const [output, [code, signal]] = await Promise.all([child.stdout && text(child.stdout), once(child, 'close')]);
  if (code !== 0) throw new Error(`${args[0]} exited with ${signal ?? code}`);
  return output ?? '';
}

/**
 * Calls `probe` until it returns a truthy value, and returns that value.
 * @template T
 * @param {string} what
 * @param {() => Promise<T | undefined | false>} probe
 */
export async function waitFor(what, probe, timeoutMs = 60_000) {
  const deadline = performance.now() + timeoutMs;
  while (performance.now() < deadline) {
    const result = await probe();
    if (result) return result;
    await sleep(100);
  }
  throw new Error(`timed out after ${timeoutMs / 1000} s waiting for ${what}`);
}

/** @param {import('node:net').Server} server */
export const addressOf = (server) =>
  `127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`;

/**
 * Returns distinct loopback addresses that nothing listens on.
 * @param {number} count
 */
export async function freeAddresses(count) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const addresses = servers.map(addressOf);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return addresses;
}

/**
 * The CPU time of a process. NaN without /proc.
 * @param {ChildProcess} child
 */
export function cpuMs({ pid }) {
  if (process.platform !== 'linux') return Number.NaN;
  const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ').slice(11);
  const msPerTick = 10;
  return msPerTick * (Number(user) + Number(system));
}

/**
 * The highest resident memory so far. Requires /proc.
 * @param {ChildProcess} child
 */
export const peakMiB = ({ pid }) =>
  Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
