import type { Address, NodeId } from '@raft/core';
import { commonVersion, newUuid } from '@raft/core/internal';
import type { Contacts } from './contacts.js';
import type { Context } from './context.js';
import { mayConfirm, mayPropose, outcomeOf, progressOf, viewOf } from './formation.js';
import type { Observation, View } from './formation.js';
import { bestSurvivor, votersInDoubt } from './healing.js';
import { chooseCluster } from './joining.js';
import type { Formation, Report } from './report.js';
import type { Survey } from './survey.js';

interface Confirmation {
  readonly formation: Formation;
  readonly confirmed: Set<NodeId>;
  readonly at: number;
  /** The sequence number of this instance's last report before it confirmed. */
  readonly sequence: number;
}

/**
 * Finds a cluster for an instance that has an empty log, or is ephemeral and has no leader. It carries out the decisions
 * to join a cluster (`joining.ts`), and to form or heal one (`formation.ts`, `healing.ts`).
 */
export class Seeker {
  /** The UUID of the cluster that this instance has asked to join, until it has that cluster's log. */
  joining = '';
  waitingFor = 'discovery';
  /** How often this instance has seen its cluster healed or replaced. */
  dataLosses = 0;
  /** See `Timing.firstLockMs`. */
  grantsLocksAt: number = Number.NEGATIVE_INFINITY;
  readonly #context: Context;
  readonly #contacts: Contacts;
  readonly #survey: Survey;
  #view: NodeId[] = [];
  #viewId: number;
  #viewSince = 0;
  #confirmation: Confirmation | undefined;
  /** The last formation that this instance confirmed and did not abandon. */
  #formation: Formation | undefined;
  #isFounding = false;
  #announced = progressOf({ view: [], formation: null, confirmed: [] });
  /** The cluster whose log this node had in the last step, and the one that it replaced. */
  #cluster = { uuid: '', predecessor: '' };
  /** The cluster that this instance hesitates to join, and since when. */
  #doubt = { uuid: '', since: 0 };

  constructor(context: Context, contacts: Contacts, survey: Survey) {
    this.#context = context;
    this.#contacts = contacts;
    this.#survey = survey;
    this.#viewId = context.randomId();
    this.#cluster.uuid = context.control.raft.clusterUuid;
  }

  get isForming(): boolean {
    return this.#confirmation !== undefined;
  }

  /** Whether this instance has a view, and is waiting for it to become stable. */
  get isSettling(): boolean {
    const { clock, timing } = this.#context;
    return this.#view.length > 0 && clock.now() - this.#viewSince < timing.stableMs;
  }

  /** The cluster that this instance belongs to or is joining. Empty if there is none. */
  get clusterUuid(): string {
    return this.joining || this.#context.control.raft.clusterUuid;
  }

  /** A survivor that is joining another cluster is as good as empty, unless that cluster fails it. */
  get hasLog(): boolean {
    const { clusterUuid, lastIndex } = this.#context.control.raft;
    return lastIndex > 0 && (clusterUuid === '' || clusterUuid === this.clusterUuid);
  }

  /** The addresses to poll while there is no leader. */
  get addresses(): Address[] {
    return [...this.#survey.addresses, ...this.#founderAddresses];
  }

  report(): Pick<Report, 'view' | 'viewId' | 'formation' | 'confirmed' | 'predecessor'> {
    const { control } = this.#context;
    const { formation = null, confirmed = [] } = this.#confirmation ?? {};
    const view = this.isSettling ? [] : this.#view;
    const predecessor = control.raft.lastIndex > 0 ? this.#cluster.predecessor : this.#survey.vanished;
    return { view, viewId: this.#viewId, formation, confirmed: [...confirmed], predecessor };
  }

  /** Returns whether this instance has made progress toward a formation since the last call. */
  takeProgress(): boolean {
    const before = this.#announced;
    this.#announced = progressOf(this.report());
    return this.#announced !== before;
  }

  /** Takes note of a request or a response. */
  receive(report: Report): void {
    const { clusterUuid, formation, confirmed, hasLog, predecessor } = report;
    if (hasLog && clusterUuid === this.#cluster.uuid) this.#cluster.predecessor ||= predecessor;
    const own = this.#confirmation;
    if (own === undefined || own.formation.clusterUuid !== formation?.clusterUuid) return;
    for (const id of confirmed) own.confirmed.add(id);
  }

  /** Called first in every step. Returns whether the node has just received the log of a cluster that is new to it. */
  checkArrival(): boolean {
    const { clusterUuid } = this.#context.control.raft;
    const before = this.#cluster.uuid;
    if (clusterUuid === before) return false;
    const formation = this.#formation?.clusterUuid === clusterUuid ? this.#formation : undefined;
    this.#cluster = { uuid: clusterUuid, predecessor: formation?.predecessor ?? '' };
    this.#logArrival(before, formation);
    this.#delayLocks(formation !== undefined);
    this.joining = '';
    this.#confirmation = this.#formation = undefined;
    this.rest();
    return true;
  }

  /** Called instead of `step` while there is nothing to seek. */
  rest(): void {
    this.#setView([], 0);
    this.#survey.reset();
  }

  /** `ledAt` is when this instance last knew of a leader. */
  step(self: Report, ledAt: number, now: number): void {
    if (this.#isFounding) return;
    if (self.hasLog) this.#survey.sawIndex(self.lastIndex, ledAt);
    const observation = this.#survey.observe(self, this.joining, this.#founderAddresses, now);
    if (this.#confirmation !== undefined) return this.#continueForming(self, this.#confirmation, now);
    const wasJoining = this.joining;
    const hesitation = this.#chooseCluster(observation, now - ledAt, now);
    // The report is out of date if the choice has changed.
    if (this.joining !== wasJoining) return this.#setView([], now);
    const view = hesitation === undefined ? this.#viewOf(observation) : { obstacle: hesitation };
    if ('obstacle' in view) {
      this.waitingFor = view.obstacle;
      return this.#setView([], now);
    }
    const best = bestSurvivor(view.instances);
    this.waitingFor =
      best === undefined || best.id === self.id
        ? 'all discovered instances to discover the same instances'
        : `a leader, or for node ${best.id} at ${best.address} to heal the cluster`;
    const ids = view.instances.map(({ id }) => id);
    if (ids.join() !== this.#view.join()) return this.#setView(ids, now);
    const proposed = view.instances.find(({ formation }) => formation !== null && mayConfirm(self, formation));
    if (proposed?.formation) this.#confirm(self, proposed.formation, proposed.confirmed, now);
    else if (mayPropose(self, view.instances)) this.#confirm(self, this.#propose(view.instances, now), [], now);
  }

  get #founderAddresses(): Address[] {
    return (this.#confirmation?.formation.founders ?? []).map(({ address }) => address);
  }

  // Joining

  /** Returns what this instance is waiting for, if it has found a cluster that it does not join yet. */
  #chooseCluster({ self, responses, failed }: Observation, leaderlessMs: number, now: number): string | undefined {
    const { control, timing } = this.#context;
    const led = [...responses.values()].filter(({ hasLog, leaderAddress }) => hasLog && leaderAddress !== '');
    if (self.clusterUuid !== '' && led.some(({ clusterUuid }) => clusterUuid === self.clusterUuid)) return undefined;
    const { clusterUuid: own, lastIndex } = control.raft;
    const successor = led.find(({ predecessor }) => own !== '' && predecessor === own);
    const discovered = this.#survey.discovered(responses);
    const choice = successor
      ? { member: successor, isCertain: true }
      : chooseCluster({ self, discovered, responses, failed });
    if (choice === undefined) {
      if (this.joining !== '' && !this.#survey.suspects(this.joining)) this.#join('');
      return undefined;
    }
    const { clusterUuid, address } = choice.member;
    if (clusterUuid === own) return void this.#join('');
    if (this.#doubt.uuid !== clusterUuid) this.#doubt = { uuid: clusterUuid, since: now };
    const found = `cluster ${clusterUuid} at ${address}`;
    if (lastIndex === 0 && !choice.isCertain && now - this.#doubt.since < timing.doubtMs)
      return `${found} to discover this instance, because it may belong to another deployment`;
    // A survivor gives up its data for an unrelated cluster only when its own is unlikely to return.
    if (lastIndex > 0 && successor === undefined && (!choice.isCertain || leaderlessMs < timing.doubtMs))
      return `a leader of its own cluster, although it has found ${found}`;
    // Indexes never decrease on a node.
    if (lastIndex > 0 && choice.member.lastIndex <= lastIndex)
      return `a restart, because ${found} is older than this instance's own`;
    this.#join(clusterUuid);
    const doubt = choice.isCertain ? '' : ', although it does not discover this instance; check that discover is right';
    const message = `joining cluster ${clusterUuid}, found at ${address}${doubt}`;
    this.#context.log(choice.isCertain ? 'info' : 'warn', 'cluster_joining', message);
    return undefined;
  }

  #join(clusterUuid: string): void {
    this.joining = clusterUuid;
    this.#context.control.expectCluster(clusterUuid);
  }

  // Forming and healing

  #viewOf(observation: Observation): View {
    const { control, settings } = this.#context;
    const { self } = observation;
    const view = viewOf(observation, settings.bootstrapExpect);
    if ('obstacle' in view || !self.hasLog) return view;
    // Only the best survivor knows who the voters of its cluster are.
    const best = bestSurvivor(view.instances)!;
    if (best.id !== self.id && [best.clusterUuid, best.predecessor].includes(self.clusterUuid)) return view;
    const { configuration } = control.raft;
    const founders = view.instances.map(({ id }) => id);
    const inDoubt = votersInDoubt(configuration, this.#survey.gone, founders);
    if (inDoubt === undefined) return view;
    const listed = inDoubt.map((id) => `${id} (${configuration.addresses[id]})`).join(', ');
    return {
      obstacle:
        listed === '' ? 'a leader' : `a leader, or for the voters ${listed} to be replaced or to leave discovery`,
    };
  }

  #setView(view: NodeId[], now: number): void {
    if (view.length === 0 && this.#view.length === 0) return;
    this.#view = view;
    this.#viewId = this.#context.randomId();
    this.#viewSince = now;
  }

  #propose(instances: readonly Report[], now: number): Formation {
    const { clock, control, id: self, random, settings } = this.#context;
    const { raft, options } = control;
    const heals = instances.some(({ hasLog }) => hasLog);
    // Earlier releases share no addresses. They would ignore the predecessor, and found the cluster with another state.
    const areCurrent = instances.every(({ discovered }) => discovered.length > 0);
    const vanished = instances.find(({ predecessor }) => areCurrent && predecessor !== '')?.predecessor ?? '';
    const common = instances.reduce(
      (version, { commandVersion }) => commonVersion(version, commandVersion),
      options.automaticVersion ?? options.commandVersion ?? 0,
    );
    return {
      heals,
      clusterUuid: newUuid(random),
      predecessor: heals ? raft.clusterUuid : vanished,
      // Revisions and fencing tokens are log indexes. Starting at the clock in microseconds keeps them above those of
      // any cluster that this one replaces, even one that no founder has seen.
      index: Math.max(2, Math.floor((clock.wallNow?.() ?? now) * 1000), this.#survey.unusedIndex(now)),
      commandVersion: heals ? (raft.configuration.commandVersion ?? 0) : common,
      founders: instances.map(({ id, address, viewId }, position) => ({
        id,
        address,
        viewId,
        isVoter: heals ? id === self : position < settings.voters,
      })),
    };
  }

  #confirm(self: Report, formation: Formation, others: readonly NodeId[], now: number): void {
    const { control, log } = this.#context;
    this.#confirmation = { formation, confirmed: new Set([...others, self.id]), at: now, sequence: self.sequence };
    this.#formation = formation;
    this.joining = '';
    control.expectCluster(formation.clusterUuid);
    this.waitingFor = 'the other instances to confirm the new cluster';
    const message = formation.heals
      ? `agreed to heal cluster ${formation.predecessor} from node ${votersOf(formation).join()}, because it has lost its majority`
      : `agreed to form a new cluster, because none of the ${formation.founders.length} discovered instances has one`;
    log('info', 'cluster_forming', message);
  }

  #continueForming(self: Report, { formation, at, sequence }: Confirmation, now: number): void {
    const { ephemeral, log, settings, timing } = this.#context;
    const outcome = outcomeOf(self, formation, this.#contacts.responses(sequence));
    if (outcome === 'found' && votersOf(formation).includes(self.id)) return this.#found(formation);
    const timeoutMs = Math.min(settings.removeAfterMs, ephemeral ? timing.goneMs : Number.POSITIVE_INFINITY);
    if (outcome === 'wait' && now - at < timeoutMs && (self.state === 'running' || self.hasLog)) return;
    // A founder that is silent now may have founded the cluster, so it must respond before another one is formed.
    for (const { id, address, isVoter } of formation.founders) {
      if (id !== self.id && (isVoter || !formation.heals))
        this.#survey.suspectFounder(address, formation.clusterUuid, at);
    }
    this.#confirmation = undefined;
    this.#setView([], now);
    this.#contacts.discardResponses();
    // The other founders are learners, which join like any later instance.
    this.#join(outcome === 'found' ? formation.clusterUuid : '');
    if (outcome !== 'found')
      log('info', 'formation_abandoned', 'not forming the new cluster: the instances have changed');
  }

  #found(formation: Formation): void {
    const { clusterUuid, commandVersion, founders, index, predecessor } = formation;
    const addresses = founders.filter(({ isVoter }) => isVoter).map(({ id, address }) => [id, address] as const);
    const members = { voters: votersOf(formation), outgoing: [], learners: [], returning: [], stores: {} };
    const versions = commandVersion === 0 ? {} : { commandVersion };
    const configuration = { ...members, addresses: Object.fromEntries(addresses), clusterUuid, ...versions };
    this.#isFounding = true;
    void this.#context.control.found(index, configuration, { hasPredecessor: predecessor !== '' }).then(() => {
      this.#isFounding = false;
      this.#context.wake();
    });
  }

  #delayLocks(isFounder: boolean): void {
    const { clock, control, timing } = this.#context;
    const now = clock.now();
    // The log began at the clock in microseconds, which tells an instance that joins how old the cluster is.
    const ageMs = isFounder ? 0 : (clock.wallNow?.() ?? now) - control.raft.lastIndex / 1000;
    this.grantsLocksAt = now + timing.firstLockMs - Math.max(0, ageMs);
  }

  /** `before` is the cluster whose log this node had until now. `formation` is set if this instance is a founder. */
  #logArrival(before: string, formation: Formation | undefined): void {
    const { id, log } = this.#context;
    const { uuid, predecessor } = this.#cluster;
    const voters = formation === undefined ? [] : votersOf(formation);
    const formed = `formed a new cluster with no data; its voters are ${voters.join(', ')}`;
    if (before === '' && predecessor === '') {
      // A first start cannot be told from a restart that has lost everything.
      if (voters.includes(id))
        log('warn', 'cluster_formed', `${formed}; unless this is the first start, the earlier data is lost`);
      return;
    }
    this.dataLosses++;
    if (formation?.heals === true) {
      const healed = `cluster ${predecessor} lost its majority, and continues as cluster ${uuid} with the data of node ${voters.join()}`;
      log('error', 'cluster_healed', `${healed}; the last acknowledged writes may be missing, and all locks are lost`);
    } else if (formation !== undefined) {
      log('error', 'cluster_formed', `${formed}; all data of cluster ${predecessor} is lost`);
    } else {
      const replaced = `joined cluster ${uuid}, which has replaced cluster ${before}`;
      log('error', 'cluster_replaced', `${replaced}; acknowledged writes may be missing, and all locks are lost`);
    }
  }
}

const votersOf = ({ founders }: Formation): NodeId[] => founders.filter(({ isVoter }) => isVoter).map(({ id }) => id);
