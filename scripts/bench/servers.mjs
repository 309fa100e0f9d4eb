// Three servers of this build on loopback, whose processes a measurement can look at.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from './ports.mjs';

const program = join(import.meta.dirname, '../../apps/server/dist/main.js');

/** Without a `directory` they keep everything in memory. */
export async function startServers({ transport, storage = 'inmemory', directory, flags = [] }) {
  const ports = await freePorts(6);
  const addresses = ports.slice(0, 3).map((port) => `127.0.0.1:${port}`);
  const peers = addresses.map((address, at) => `${at + 1}=${address}`).join(',');
  const pages = ports.slice(3).map((port) => `127.0.0.1:${port}`);
  const children = pages.map((http, at) => {
    const place = ['--id', String(at + 1), '--peers', peers, '--transport', transport, '--http', http];
    const data = directory === undefined ? [] : ['--data', join(directory, String(at + 1))];
    const all = [program, ...place, '--storage', storage, ...data, '--log-level', 'error', '--stop-on-stdin-end'];
    return spawn(process.execPath, [...all, ...flags], { stdio: ['pipe', 'ignore', 'inherit'] });
  });
  const statuses = async () =>
    Promise.all(pages.map(async (page) => (await fetch(`http://${page}/status`).catch(() => undefined))?.json()));
  const stop = async () => {
    const ended = children.map(async (child) => child.exitCode ?? once(child, 'exit'));
    for (const child of children) child.kill('SIGKILL');
    await Promise.all(ended);
  };
  for (let left = 300; !(await statuses()).every((status) => status?.leaderId); left--) {
    if (left === 0) await stop().then(() => Promise.reject(new Error('the servers have no leader after 30 s')));
    await sleep(100);
  }
  return {
    addresses,
    peers,
    statuses,
    /** Memory of each process in MiB. */
    memory: () => children.map(({ pid }) => memoryOf(pid)),
    /** Open files of all processes, connections included. */
    files: () => children.reduce((sum, { pid }) => sum + readdirSync(`/proc/${pid}/fd`).length, 0),
    stop,
  };
}

function memoryOf(pid) {
  return Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1]) / 1024;
}
