import { RaftError } from '@raft/core';
import type { Connector, NodeStatus } from '@raft/core';
import { describeMembers } from '@raft/core/internal';
import type { Instruments, LeaderContacts, MemberReport } from '@raft/core/internal';
import { connect } from '@raft/service';

/** `/status` and `/metrics` matter most when the leader is down, so they wait only briefly for it. */
const timeoutMs = 250;
/** A follower asks the leader at most this often, however many requests it gets. */
const reuseMs = 1000;

/** Lists a cluster's members. Only the leader knows their last contact, so a follower asks it. */
export class Members {
  readonly #host: Instruments['host'];
  #connector: Connector | undefined;
  #latest: { leaderId: string; askedAt: number; contacts: Promise<LeaderContacts | undefined> } | undefined;

  constructor(host: Instruments['host']) {
    this.#host = host;
  }

  async describe(status: NodeStatus): Promise<MemberReport[]> {
    const { role, leaderId, membership, state } = status;
    if (role === 'leader') return describeMembers(status, status);
    // Automatic membership already relays the last contacts to every member.
    if (status.autopilot !== undefined || leaderId === undefined || state !== 'running')
      return describeMembers(status, undefined);
    const now = this.#host.clock.now();
    if (this.#latest?.leaderId !== leaderId || now >= this.#latest.askedAt + reuseMs) {
      this.#latest = { leaderId, askedAt: now, contacts: this.#ask(leaderId, membership.addresses[leaderId]) };
    }
    return describeMembers(status, await this.#latest.contacts);
  }

  async #ask(leaderId: string, address: string | undefined): Promise<LeaderContacts | undefined> {
    const connector = (this.#connector ??= this.#host.connector());
    if (connector === undefined || address === undefined) return undefined;
    // The connection is not kept, because a monitor has no `close`.
    const client = connect({ peers: [address], connector, stateMachine: {}, sessions: false, refreshMs: 0 });
    try {
      const status = await client.status(address, { timeoutMs });
      return status.id === leaderId && status.role === 'leader' ? status : undefined;
    } catch (error) {
      if (!(error instanceof RaftError)) throw error;
      this.#host.logger('debug', `cannot fetch the status of leader ${leaderId}`, { error });
      return undefined;
    } finally {
      client.close();
    }
  }
}
