import { InvalidArgumentError } from '../../errors.js';
import type { Storage } from '../../storage.js';
import type { Transport } from '../../transport.js';
import type { Configuration, NodeId } from '../../types.js';
import type { EventEmitter } from '../event-emitter.js';
import type { ResolvedOptions } from '../options/resolve-options.js';

/** Thousands of groups can share a transport, and the same code usually configures all of them. */
const warned = new WeakSet<Transport>();

/**
 * An empty node that may bootstrap alone cannot know that it had a cluster, unless another member reaches it first. Its
 * settings must therefore change while it still has its data. A node that lists only itself refuses other voters until
 * they have. It only warns where that would stop a safe application:
 *
 * - The other members are learners.
 * - Its storage is volatile, so the restart that changes the list would lose the data.
 * - `isNew` or `bootstrapExpect: 1` explicitly allows it to bootstrap.
 *
 * A node without a network cannot have other members, which its transport reports more precisely.
 */
export class SoleFounder {
  /** How to change the settings that let this node bootstrap alone. Undefined if they do not. */
  remedy: string | undefined;
  readonly #id: NodeId;
  readonly #refusesVoters: boolean;

  constructor(options: ResolvedOptions, events: EventEmitter, storage: Storage, transport: Transport) {
    const { bootstrap = {}, groupId, isNew, logger, raft } = options;
    const listsOnlyItself = Object.keys(bootstrap).length === 1;
    this.remedy = listsOnlyItself ? 'list all members in bootstrap' : undefined;
    this.#id = raft.id;
    this.#refusesVoters = listsOnlyItself && !isNew && storage.volatile !== true && transport.standalone !== true;
    events.on('membership', ({ voters, outgoing, learners }) => {
      if (this.remedy === undefined || warned.has(transport)) return;
      const members = new Set([...voters, ...outgoing, ...learners]);
      if (members.size < 2 || !members.has(raft.id)) return;
      warned.add(transport);
      /**
       * @event bootstrap_unsafe This node could still [form a cluster
       * alone](docs/operations/membership.md#grow-from-one-node). Change the setting in the message.
       */
      logger(
        'warn',
        `the cluster has other members, but this node could bootstrap a second cluster alone if it loses its data; before its next start, ${this.remedy}`,
        { event: 'bootstrap_unsafe', groupId },
      );
    });
  }

  /** Throws unless this node may start with the stored configuration. Returning voters are promoted automatically. */
  checkStart({ voters, outgoing, returning }: Configuration): void {
    const others = [...new Set([...voters, ...outgoing, ...returning])].filter((id) => id !== this.#id);
    if (!this.#refusesVoters || others.length === 0) return;
    throw this.#refusal(`start node ${this.#id}, whose cluster has other voters (${others.join(', ')})`);
  }

  /** Returns the error for a change that would turn these nodes into voters, if this node must refuse it. */
  validateNewVoters(ids: readonly NodeId[]): InvalidArgumentError | undefined {
    if (!this.#refusesVoters || ids.length === 0) return undefined;
    return this.#refusal(`add ${ids.length === 1 ? 'voter' : 'voters'} ${ids.join(', ')}`);
  }

  #refusal(action: string): InvalidArgumentError {
    return new InvalidArgumentError(
      `cannot ${action}: node ${this.#id} lists only itself, so it would bootstrap a second cluster if it lost its disk; ` +
        `${this.remedy}, and restart node ${this.#id} with its data`,
    );
  }
}
