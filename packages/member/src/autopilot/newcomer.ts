import type { Address, NodeId } from '@raft/core';
import { commonVersion, newUuid } from '@raft/core/internal';
import type { Contacts } from './contacts.js';
import type { Context } from './context.js';
import { mayConfirm, mayPropose, outcomeOf, viewOf } from './formation.js';
import type { Formation, Report } from './report.js';

interface Confirmation {
  readonly formation: Formation;
  readonly confirmed: Set<NodeId>;
  readonly at: number;
  /** The sequence number of this instance's last report before it confirmed. */
  readonly sequence: number;
}

/** Finds a cluster for an instance whose log is empty, or forms one (`formation.ts`). */
export class Newcomer {
  /** The UUID of the cluster that this instance has asked to join. Empty if there is none. */
  joining = '';
  waitingFor = 'discovery';
  readonly #context: Context;
  readonly #contacts: Contacts;
  /** Addresses that may have a cluster, and since when they have been silent. */
  readonly #suspects = new Map<Address, number>();
  #view: NodeId[] = [];
  #viewId: number;
  #viewSince = 0;
  #confirmation: Confirmation | undefined;
  #isFounding = false;

  constructor(context: Context, contacts: Contacts) {
    this.#context = context;
    this.#contacts = contacts;
    this.#viewId = context.randomId();
  }

  get isForming(): boolean {
    return this.#confirmation !== undefined;
  }

  /** The addresses to poll in addition to the discovered ones. */
  get addresses(): Address[] {
    return [...this.#suspects.keys(), ...(this.#confirmation?.formation.founders ?? []).map(({ address }) => address)];
  }

  report(): Pick<Report, 'view' | 'viewId' | 'formation' | 'confirmed'> {
    const { clock, timing } = this.#context;
    const { formation = null, confirmed = [] } = this.#confirmation ?? {};
    const isStable = clock.now() - this.#viewSince >= timing.stableMs;
    return { view: isStable ? this.#view : [], viewId: this.#viewId, formation, confirmed: [...confirmed] };
  }

  /** Takes note of a request or a response. */
  receive({ formation, confirmed }: Report): void {
    const own = this.#confirmation;
    if (own === undefined || own.formation.clusterUuid !== formation?.clusterUuid) return;
    for (const id of confirmed) own.confirmed.add(id);
  }

  /** Called once the log is no longer empty. */
  finish(): void {
    const { control, log } = this.#context;
    const formation = this.#confirmation?.formation;
    if (formation?.clusterUuid === control.raft.clusterUuid)
      log(
        'info',
        'cluster_formed',
        `formed a new cluster with no data; its voters are ${votersOf(formation).join(', ')}`,
      );
    this.#confirmation = undefined;
    this.#view = [];
    this.#suspects.clear();
  }

  step(self: Report, now: number): void {
    if (this.#isFounding) return;
    if (this.#confirmation !== undefined) return this.#continueForming(self, this.#confirmation, now);
    const responses = this.#contacts.responses();
    this.#updateSuspects(responses, now);
    this.#chooseCluster([...responses.values()]);
    const { discovered } = this.#contacts;
    const suspects = [...this.#suspects.keys()];
    const view = viewOf({ self, discovered, suspects, responses }, this.#context.settings.bootstrapExpect);
    if ('obstacle' in view) {
      this.waitingFor = view.obstacle;
      return this.#setView([], now);
    }
    this.waitingFor = 'all discovered instances to discover the same instances';
    const ids = view.instances.map(({ id }) => id);
    if (ids.join() !== this.#view.join()) return this.#setView(ids, now);
    const proposed = view.instances.find(({ formation }) => formation !== null && mayConfirm(self, formation));
    if (proposed?.formation) this.#confirm(self, proposed.formation, proposed.confirmed, now);
    else if (mayPropose(self, view.instances)) this.#confirm(self, this.#propose(view.instances), [], now);
  }

  /** A cluster that has been seen does not cease to exist when a lookup omits it. */
  #updateSuspects(responses: ReadonlyMap<Address, Report>, now: number): void {
    for (const [address, { hasLog, formation }] of responses) {
      if (hasLog) this.#suspects.set(address, now);
      else if (formation === null) this.#suspects.delete(address);
    }
    for (const [address, since] of this.#suspects) {
      if (now - since >= this.#context.settings.removeAfterMs) this.#suspects.delete(address);
    }
  }

  #chooseCluster(reports: readonly Report[]): void {
    const led = reports.filter(({ hasLog, clusterUuid, leaderAddress }) => hasLog && clusterUuid && leaderAddress);
    if (led.some(({ clusterUuid }) => clusterUuid === this.joining)) return;
    const [found] = led;
    if (found !== undefined) this.#join(found.clusterUuid, found.address);
    else if (this.#suspects.size === 0 && this.joining !== '') this.#expect((this.joining = ''));
  }

  #join(clusterUuid: string, address: Address): void {
    this.#expect((this.joining = clusterUuid));
    this.#context.log('info', 'cluster_joining', `joining cluster ${clusterUuid}, found at ${address}`);
  }

  #expect(clusterUuid: string): void {
    this.#context.control.expectCluster(clusterUuid);
  }

  #setView(view: NodeId[], now: number): void {
    if (view.length === 0 && this.#view.length === 0) return;
    this.#view = view;
    this.#viewId = this.#context.randomId();
    this.#viewSince = now;
  }

  #propose(instances: readonly Report[]): Formation {
    const { clock, control, random, settings } = this.#context;
    const automatic = control.options.automaticVersion ?? control.options.commandVersion ?? 0;
    return {
      clusterUuid: newUuid(random),
      // Revisions and fencing tokens are log indexes. Starting at the clock in microseconds keeps them above those of
      // any cluster that this one replaces.
      index: Math.max(2, Math.floor((clock.wallNow?.() ?? clock.now()) * 1000)),
      commandVersion: instances.reduce(
        (common, { commandVersion }) => commonVersion(common, commandVersion),
        automatic,
      ),
      founders: instances.map(({ id, address, viewId }, position) => ({
        id,
        address,
        viewId,
        isVoter: position < settings.voters,
      })),
    };
  }

  #confirm(self: Report, formation: Formation, others: readonly NodeId[], now: number): void {
    this.#confirmation = { formation, confirmed: new Set([...others, self.id]), at: now, sequence: self.sequence };
    this.#expect(formation.clusterUuid);
    this.waitingFor = 'the other instances to confirm the new cluster';
    const found = `${formation.founders.length} discovered instances`;
    this.#context.log('info', 'cluster_forming', `agreed to form a new cluster, because none of the ${found} has one`);
  }

  #continueForming(self: Report, { formation, at, sequence }: Confirmation, now: number): void {
    const outcome = outcomeOf(self, formation, this.#contacts.responses(sequence));
    if (outcome === 'found' && votersOf(formation).includes(self.id)) return this.#found(formation);
    if (outcome === 'wait' && now - at < this.#context.settings.removeAfterMs && self.state === 'running') return;
    // A founder that is silent now may have founded the cluster, so it must respond before another one is formed.
    for (const { id, address } of formation.founders) if (id !== self.id) this.#suspects.set(address, at);
    this.#confirmation = undefined;
    this.#setView([], now);
    this.#contacts.discardResponses();
    // The other founders are learners, which join like any later instance.
    if (outcome === 'found') return this.#join(formation.clusterUuid, formation.founders[0]!.address);
    this.#expect('');
    this.#context.log('info', 'formation_abandoned', 'not forming the new cluster: the instances have changed');
  }

  #found(formation: Formation): void {
    const { clusterUuid, commandVersion, founders, index } = formation;
    const addresses = founders.filter(({ isVoter }) => isVoter).map(({ id, address }) => [id, address] as const);
    const members = { voters: votersOf(formation), outgoing: [], learners: [], returning: [], stores: {} };
    const versions = commandVersion === 0 ? {} : { commandVersion };
    const configuration = { ...members, addresses: Object.fromEntries(addresses), clusterUuid, ...versions };
    this.#isFounding = true;
    void this.#context.control.found(index, configuration).then(() => (this.#isFounding = false));
  }
}

const votersOf = ({ founders }: Formation): NodeId[] => founders.filter(({ isVoter }) => isVoter).map(({ id }) => id);
