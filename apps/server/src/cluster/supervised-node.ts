import type { Storage, Transport } from '@raft/core';
import { readFlags } from '../flags/flags.js';
import type { DroppedEntries } from '@raft/monitor/internal';
import { describeRisks, program, readOptions } from '../node/options.js';
import { runServer } from '../node/run.js';
import { UsageError } from '../usage-error.js';
import { version } from '../version.js';
import { delegate } from './delegate.js';

/**
 * Runs a server that its parent can cut off from its peers, and that reports to it which entries it drops. This file is
 * part of `raft-cluster` alone, so no flag or request makes a `raft-server` lose messages. Throws {@link UsageError}.
 */
export async function runSupervisedNode(args: readonly string[]): Promise<never> {
  const values = await readFlags(program, args, {}, version);
  if (typeof values === 'string') throw new UsageError('a node needs the flags of a server');
  const options = readOptions(values);
  const { transport, storage } = options;
  let isIsolated = false;
  process.on('message', (message) => (isIsolated = message === 'isolate'));
  // If the parent has ended, so does this process, with its stdin.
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

/** Loses the messages of Raft in both directions. Clients still reach the node, like those on its side of a partition. */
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

/** A status does not show that entries were replaced, as the log may be longer afterwards. */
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
