import { existsSync } from 'node:fs';
import type { Storage, Transport } from '@raft/core';
import { readFlags } from '../flags/flags.js';
import type { DroppedEntries } from '@raft/monitor/internal';
import { describeRisks, program, readOptions } from '../node/options.js';
import { runServer } from '../node/run.js';
import { UsageError } from '../usage-error.js';
import { version } from '../version.js';
import { delegate } from './delegate.js';
import type { NodeMessage } from './node-process.js';
import { sendSignal } from './process-identity.js';
import { listenForStop, stopSocketVariable } from './stop-socket.js';

/**
 * Runs a server that its parent can pause or partition from its peers, and that reports dropped log entries to the parent. Only
 * `raft-cluster` includes this file, so no flag or request can make `raft-server` drop messages. Throws
 * {@link UsageError}.
 */
export async function runSupervisedNode(args: readonly string[]): Promise<never> {
  const values = await readFlags(program, args, {}, version);
  if (typeof values === 'string')
    throw new UsageError('cannot start a supervised node: expected the flags for running raft-server');
  const options = readOptions(values);
  const { transport, storage } = options;
  let isIsolated = false;
  const parent = process.ppid;
  process.on('message', (message: NodeMessage) => {
    if ('isIsolated' in message) ({ isIsolated } = message);
    else pause(message.pauseWhileExists, parent);
  });
  const socket = process.env[stopSocketVariable];
  if (socket !== undefined) await listenForStop(socket);
  // Ignore send errors: if the parent has exited, stdin closes and this process exits too.
  const report = (dropped: DroppedEntries): void => void process.send?.(dropped, undefined, {}, () => {});
  return runServer(
    {
      ...options,
      transport: { ...transport, make: async (given) => isolable(await transport.make(given), () => isIsolated) },
      storage: { ...storage, make: async (given) => reportingDrops(await storage.make(given), report) },
    },
    describeRisks(options),
  );
}

/** Blocks the event loop until the parent resumes this node or exits. Unlike SIGSTOP, this also works on Windows. */
function pause(file: string, parent: number): void {
  const never = new Int32Array(new SharedArrayBuffer(4));
  while (existsSync(file) && sendSignal(parent, 0)) Atomics.wait(never, 0, 0, 20);
}

/** Drops Raft messages in both directions. Clients can still connect, as if on the node's side of a partition. */
function isolable(transport: Transport, isIsolated: () => boolean): Transport {
  return delegate(transport, {
    send(group, messages) {
      if (!isIsolated()) transport.send(group, messages);
    },
    attach(group, receiver) {
      const receive: typeof receiver.receive = (messages) => {
        if (!isIsolated()) receiver.receive(messages);
      };
      transport.attach(group, delegate(receiver, { receive }));
    },
  });
}

/** Reports overwritten entries. The node's status cannot reveal them, because the log may be longer afterward. */
function reportingDrops(storage: Storage, report: (dropped: DroppedEntries) => void): Storage {
  let lastIndex = 0;
  return delegate(storage, {
    async open(identity) {
      const restored = await storage.open(identity);
      ({ lastIndex } = restored);
      return restored;
    },
    async append(batch) {
      await storage.append(batch);
      const to = batch.resetTo?.index ?? lastIndex;
      const from = batch.truncateFrom ?? to + 1;
      if (from <= to) report({ from, to });
      lastIndex = from - 1 + batch.entries.length;
    },
  });
}
