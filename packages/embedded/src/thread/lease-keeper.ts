import { LeaseLostError } from '@raft/kv';
import type { KvClient } from '@raft/kv';
import { clientParts } from '@raft/kv/internal';
import { toPortable } from './portable-errors.js';
import type { LinkToApplication, SharedLease } from './protocol.js';
import { setText } from './shared-text.js';
import { msUntil, setFromNow } from './shared-time.js';

type Leases = NonNullable<ReturnType<typeof clientParts.get>>['leases'];
type KeptLease = NonNullable<ReturnType<Leases['adopt']>>;

/** Renews the application's leases, in the worker. */
export class LeaseKeeper {
  readonly #link: LinkToApplication;
  readonly #connect: () => KvClient;
  readonly #kept = new Map<number, KeptLease>();
  #client: KvClient;

  constructor(link: LinkToApplication, connect: () => KvClient) {
    this.#link = link;
    this.#connect = connect;
    this.#client = connect();
  }

  get size(): number {
    return this.#kept.size;
  }

  add(request: SharedLease): void {
    const { key, renewedAt, loss } = request;
    const grant = { ...request, ageMs: -msUntil(renewedAt) };
    const observer = {
      renewed: (ageMs: number): void => setFromNow(renewedAt, -ageMs),
      ended: (reason: LeaseLostError): void => {
        setText(loss, reason.message);
        if (this.#kept.delete(key)) this.#link.notify('leaseLost', { key, reason: toPortable(reason) });
      },
    };
    let lease = this.#leases.adopt(grant, observer);
    if (lease === undefined) {
      // The new lease is from a different cluster history, so the history of the existing leases has ended.
      this.endAll('the cluster was restored or restarted empty, or has healed');
      this.#client.close();
      this.#client = this.#connect();
      lease = this.#leases.adopt(grant, observer)!;
    }
    this.#kept.set(key, lease);
  }

  locked(key: number): void {
    const lease = this.#kept.get(key);
    if (lease !== undefined) this.#leases.locked(lease);
  }

  remove(key: number): void {
    const lease = this.#kept.get(key);
    this.#kept.delete(key);
    // After a pause, the application may notice the loss first. The check logs its cause.
    if (lease?.isHeld() === true) lease.end(new LeaseLostError('the lease has ended'));
  }

  /** Stops renewing all leases. They are not revoked, because their holders may still be working. */
  endAll(cause: string): void {
    for (const lease of this.#kept.values()) lease.end(new LeaseLostError(`lease ${lease.id} was lost: ${cause}`));
  }

  close(): void {
    this.#client.close();
  }

  get #leases(): Leases {
    return clientParts.get(this.#client)!.leases;
  }
}
