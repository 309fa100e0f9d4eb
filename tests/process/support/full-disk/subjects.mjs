// The ways to run a node on a directory.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { defineStateMachine, startNode } from '@raft/core';
import { connectCluster, joinCluster } from '@raft/embedded';
import { fileStorage } from '@raft/storage-file';
import { levelStorage } from '@raft/storage-level';
import { memoryNetwork } from '@raft/transport-memory';

/**
 * @typedef {object} Running
 * @property {(key: string, signal?: AbortSignal) => Promise<unknown>} add
 * @property {() => Promise<string[]>} list
 * @property {() => Promise<unknown>} close
 * @typedef {(directory: string, onFatal: (error: unknown) => void) => Promise<Running>} Subject
 */

const timeoutMs = 30_000;
/** The events that any node has logged. */
export const events = new Set();
/** @type {import('@raft/core').Logger} */
const logger = (_level, _message, fields) => void events.add(fields?.['event']);
const keyList = defineStateMachine({
  initial: { keys: /** @type {string[]} */ ([]) },
  commands: { add: (state, /** @type {string} */ key) => state.keys.push(key) },
  queries: { list: (state) => state.keys },
});

/** @type {(shared: boolean) => Subject} */
const embedded = (shared) => async (directory, onFatal) => {
  // An instance is harder to take over with than a factory, and the list shows an entry that was applied twice.
  const { app, close } = await joinCluster({ directory, shared, logger, onFatal, stateMachine: keyList() });
  return {
    add: (key, signal) => app.propose(['add', key], { timeoutMs, signal }),
    list: () => app.read(['list'], { timeoutMs }),
    close,
  };
};

/** @type {(make: typeof fileStorage | typeof levelStorage) => Subject} */
const backend = (make) => async (directory, onFatal) => {
  const node = await startNode({
    id: '1',
    clusterId: 'test',
    bootstrap: { 1: '1' },
    transport: memoryNetwork().transport({ nodeId: '1', clusterId: 'test' }),
    storage: make({ directory, logger }),
    stateMachine: keyList(),
    logger,
  });
  node.on('fatal', ({ error }) => onFatal(error));
  return {
    add: (key, signal) => node.propose(['add', key], { timeoutMs, signal }),
    list: () => node.read(['list'], { timeoutMs }),
    close: () => node.stop(),
  };
};

/** @type {(storage: string) => Subject} */
const server = (storage) => async (directory, onFatal) => {
  const main = fileURLToPath(new URL('../../../../apps/server/dist/main.js', import.meta.url));
  const peers = `1=127.0.0.1:${process.env['FULL_DISK_PORT']}`;
  const flags = ['--id', '1', '--peers', peers, '--transport', 'tcp', '--storage', storage, '--data', directory];
  const child = spawn(process.execPath, [main, ...flags, '--log-format', 'json', '--stop-on-stdin-end']);
  let log = '';
  const exited = once(child, 'close').then(([code]) => code === 0 || onFatal(new Error(log)));
  await new Promise((resolve, reject) => {
    createInterface(child.stderr).on('line', (line) => {
      log += `${line}\n`;
      const event = /"event":"(\w+)"/.exec(line)?.[1];
      events.add(event);
      if (event === 'up') resolve(undefined);
    });
    void exited.then(() => reject(new Error(log)));
  });
  const { kv } = await connectCluster({ peers, logger, timeoutMs });
  return keysIn(kv, () => (kv.close(), child.kill(), exited));
};

/** @type {(shared: boolean) => Subject} */
const threaded = (shared) => async (directory, onFatal) => {
  const { kv, close } = await joinCluster({ directory, shared, thread: true, logger, onFatal });
  return keysIn(kv, close);
};

/** @type {(kv: import('@raft/kv').KvClient, close: Running['close']) => Running} */
const keysIn = (kv, close) => {
  return {
    add: (key, signal) => kv.set(key, '', { timeoutMs, signal }),
    async list() {
      const keys = [];
      for await (const { key } of kv.list('')) keys.push(Buffer.from(key).toString());
      return keys;
    },
    close,
  };
};

/** @type {Record<string, Subject>} */
export const subjects = {
  joinCluster: embedded(false),
  shared: embedded(true),
  thread: threaded(false),
  'shared thread': threaded(true),
  simplefile: backend(fileStorage),
  level: backend(levelStorage),
  'raft-server simplefile': server('simplefile'),
  'raft-server level': server('level'),
};
