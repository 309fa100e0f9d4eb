import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { Client } from './client.js';
import type { Method } from './client.js';
import { unknownLease } from './requests.js';
import type { Message, Value } from './schema.js';

/** What one watch has received. */
export interface Watched {
  readonly events: Message[];
  canceled?: Message;
}

/**
 * One of the two clusters. The test numbers revisions and leases 1, 2, 3 and so on, and this class translates between
 * those numbers and the cluster's own.
 */
export class Side {
  readonly #clients: readonly Client[];
  /** The cluster's revision and lease id for each of the test's numbers. */
  readonly #revisions = [0];
  readonly #leases = ['0'];
  readonly #watchResponses: Message[] = [];
  readonly #arrivals = new EventEmitter();
  readonly #watched = new Map<Value | undefined, Watched>();
  readonly #sendToWatch: (request: Message) => void;

  constructor(urls: readonly string[]) {
    this.#clients = urls.map((url) => new Client(url));
    this.#sendToWatch = this.#clients[0]!.watch((response) => {
      this.#watchResponses.push(response);
      this.#arrivals.emit('response');
    });
  }

  get revision(): number {
    return this.#revisions.length - 1;
  }

  async call(method: Method, request: Message, member = 0, useGateway = false, signal?: AbortSignal): Promise<Message> {
    const client = this.#clients[member % this.#clients.length]!;
    // A member may serve these from a stale state, so let it catch up first.
    if (JSON.stringify(request).includes('serializable')) await catchUp(client);
    const response = await client.call(method, this.#toCluster(request) as Message, useGateway, signal);
    const revision = Number((response['header'] as Message | undefined)?.['revision']);
    if (revision > this.#revisions.at(-1)!) this.#revisions.push(revision);
    if (method === 'LeaseGrant' && typeof response['ID'] === 'string') this.#leases.push(response['ID']);
    return this.#fromCluster(response) as Message;
  }

  /** Returns the response that confirms or rejects the watch. */
  async createWatch(request: Message): Promise<Message> {
    await catchUp(this.#clients[0]!);
    this.#sendToWatch({ create_request: this.#toCluster(request) });
    for (;;) {
      const response = await this.#nextWatchResponse();
      if (response['created']) return response;
    }
  }

  cancelWatch(id: Value | undefined): void {
    this.#sendToWatch({ cancel_request: { watch_id: id } });
  }

  /** Reads the watch stream until the watch satisfies the condition or is canceled. */
  async watched(id: Value | undefined, isDone: (watched: Watched) => boolean): Promise<Watched> {
    const watched = this.#watch(id);
    while (!watched.canceled && !isDone(watched)) await this.#nextWatchResponse();
    return watched;
  }

  close(): void {
    for (const client of this.#clients) client.close();
  }

  #watch(id: Value | undefined): Watched {
    if (!this.#watched.has(id)) this.#watched.set(id, { events: [] });
    return this.#watched.get(id)!;
  }

  /** Responses are translated only here, because an event can arrive before the response that reveals its revision. */
  async #nextWatchResponse(): Promise<Message> {
    if (this.#watchResponses.length === 0) await once(this.#arrivals, 'response');
    const { header, ...response } = this.#fromCluster(this.#watchResponses.shift()) as Message;
    assert(header, `the watch stream failed: ${JSON.stringify(response)}`);
    const watched = this.#watch(response['watch_id']);
    const events = (response['events'] ?? []) as Message[];
    if (events[0] && watched.events.length > 0)
      assert(revisionOf(events[0]) > revisionOf(watched.events.at(-1)!), 'a revision was split or repeated');
    assert(
      events.every((event, at) => at === 0 || revisionOf(event) >= revisionOf(events[at - 1]!)),
      'events are out of order',
    );
    watched.events.push(...events);
    if (response['canceled']) watched.canceled = response;
    return response;
  }

  #toCluster(request: Value): Value | undefined {
    return mapFields(request, (field, value) => {
      if (field === 'key') return mapLeaseOfKey(value, (lease) => BigInt(this.#leases[parseInt(lease, 16)]!));
      if (typeof value !== 'number' || value <= 0) return value;
      if (field === 'lease' || field === 'ID') return this.#leases[value] ?? String(value);
      if (!isRevision(field)) return value;
      // Clients resume a watch one revision after the last that they saw, which may be in a gap.
      if (field === 'start_revision') return this.#revisions[value - 1]! + 1;
      return this.#revisions[value] ?? this.#revisions.at(-1)! + 1_000_000;
    });
  }

  #fromCluster(response: Value | undefined): Value | undefined {
    return mapFields(response, (field, value) => {
      if (['cluster_id', 'member_id', 'raft_term'].includes(field)) return undefined;
      if (field === 'key') return mapLeaseOfKey(value, (lease) => this.#leases.indexOf(String(BigInt(`0x${lease}`))));
      const isLease = field === 'lease' || field === 'ID';
      if (!(isLease || isRevision(field)) || value === String(unknownLease)) return value;
      const number = isLease ? this.#leases.indexOf(String(value)) : this.#revisions.lastIndexOf(Number(value));
      return number === -1 ? `unknown: ${value}` : number;
    });
  }
}

export const revisionOf = (event: Message): number => Number((event['kv'] as Message)['mod_revision']);

const isRevision = (field: string): boolean => field === 'rev' || field.endsWith('revision');

export const contenderKey = (name: string, lease: number | bigint): string =>
  Buffer.from(`${name}/${lease.toString(16)}`).toString('base64');

/** The key of a lock or an election ends with a lease ID in hexadecimal. */
function mapLeaseOfKey(key: string | number | boolean, translate: (hex: string) => number | bigint): Value {
  const [, name, lease] = /^([LM])\/([\da-f]+)$/.exec(Buffer.from(String(key), 'base64').toString('latin1')) ?? [];
  return name === undefined ? key : contenderKey(name, translate(lease!));
}

const catchUp = async (client: Client): Promise<Message> => client.call('Range', { key: 'AA==' });

/** Replaces each scalar in a message, and drops the fields that become undefined. */
function mapFields(
  value: Value | undefined,
  replace: (field: string, value: string | number | boolean) => Value | undefined,
  field = '',
): Value | undefined {
  if (value === undefined) return undefined;
  if (typeof value !== 'object') return replace(field, value);
  if (Array.isArray(value)) return value.map((item: Value) => mapFields(item, replace, field)!);
  const entries = Object.entries(value as Message).map(
    ([name, item]) => [name, mapFields(item, replace, name)] as const,
  );
  return Object.fromEntries(entries.filter(([, item]) => item !== undefined));
}
