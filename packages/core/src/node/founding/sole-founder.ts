import type { Transport } from '../../transport.js';
import type { EventEmitter } from '../event-emitter.js';
import type { ResolvedOptions } from '../options/resolve-options.js';

/** Thousands of groups can share a transport, and the same code usually configures all of them. */
const warned = new WeakSet<Transport>();

/**
 * An empty node that may bootstrap alone cannot know that it had a cluster, unless another member reaches it first. So
 * warn while it still has its data. Returns `NodeInternals.bootstrapsAlone`.
 */
export function watchSoleFounder(
  { bootstrap = {}, groupId, logger, raft }: ResolvedOptions,
  events: EventEmitter,
  transport: Transport,
): (remedy: string) => void {
  let remedy = Object.keys(bootstrap).length === 1 ? 'list all members in bootstrap' : undefined;
  events.on('membership', ({ voters, outgoing, learners }) => {
    if (remedy === undefined || warned.has(transport)) return;
    const members = new Set([...voters, ...outgoing, ...learners]);
    if (members.size < 2 || !members.has(raft.id)) return;
    warned.add(transport);
    logger(
      'warn',
      `the cluster has other members, but this node could bootstrap a second cluster alone if it loses its data; before its next start, ${remedy}`,
      { event: 'bootstrap_unsafe', groupId },
    );
  });
  return (hostRemedy) => void (remedy = hostRemedy);
}
