// A model of a Kubernetes Deployment with maxSurge 1 and maxUnavailable 0, whose pods are real processes. With
// permanent directories, it models a StatefulSet with podManagementPolicy: Parallel.
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startChild } from '../../scripts/child.mjs';
import { freeAddresses, kill, listenSilently, now, track, workerProgram } from './processes.mjs';

/** @import { Commands, Message, Settings, Success } from '../workers/pod.mjs' */

/**
 * @typedef {object} Release
 * @property {boolean} [lacksLibrary] Its pods are always ready, and refuse connections to the Raft port.
 * @property {boolean} [ignoresSigterm] Its pods are stopped with SIGKILL.
 * @property {() => number} [crashAfterMs] Returns how long the next process lives.
 */

/**
 * @typedef {object} Pod
 * @property {string} address
 * @property {string} name Names the pod's directory. Only a StatefulSet reuses it.
 * @property {Release} release
 * @property {'starting' | 'ready' | 'terminating'} state
 * @property {import('../../scripts/child.mjs').Child<Commands>} [worker]
 * @property {NodeJS.Timeout} [timer] Its next crash, restart or forced stop.
 * @property {Iterator<number, never>} [backoff] The delays of its restarts in a crash loop.
 * @property {boolean} [isLeader]
 * @property {string | undefined} [lastError]
 */

/** @typedef {'memory' | 'scratch' | 'permanent'} StorageKind */

/** After a single crash. */
export const restartDelayMs = 1000;
export const maxBackoffMs = 300_000;
const gracePeriodMs = 30_000;

/** The port of a pod that has no process looks free, to concurrent deployments too. @type {Set<string>} */
const usedAddresses = new Set();

/**
 * The delays of Kubernetes' CrashLoopBackOff, from `delayMs` on.
 * @param {number} delayMs
 * @param {number} remaining The fraction of the first delay that has not yet passed.
 * @returns {Iterator<number, never>}
 */
function* backoffFrom(delayMs, remaining) {
  yield remaining * Math.min(delayMs, maxBackoffMs);
  for (let factor = 2; ; factor *= 2) yield Math.min(factor * delayMs, maxBackoffMs);
}

export class Deployment {
  /** Discovery lists all of these, whatever their state. @type {Pod[]} */
  pods = [];
  /** @type {(Success & { pod: Pod })[]} */
  successes = [];
  /** Describes the processes that ended without being told to. @type {string[]} */
  unexpectedExits = [];
  /** When a cluster last formed or healed. */
  historyBeganAt = -Infinity;
  /** @type {(() => void)[]} */
  #cleanups = [];
  #clusterToken = randomUUID();
  #startedAt = now();
  #options;

  /** @param {{ replicas: number, rate: number, verbose: boolean, storage: StorageKind, root: string }} options */
  constructor(options) {
    this.#options = options;
  }

  /** @param {string} line */
  log(line) {
    if (this.#options.verbose) console.error(`${((now() - this.#startedAt) / 1000).toFixed(2).padStart(7)} ${line}`);
  }

  /**
   * Replaces all other pods with those of `release`. Returns whether the rollout finished in time.
   * @param {Release} release
   * @param {number} timeoutMs
   */
  async rollOut(release, timeoutMs) {
    const { replicas, storage } = this.#options;
    this.log('a rollout begins');
    for (const deadline = now() + timeoutMs; now() < deadline; await sleep(20)) {
      const active = this.pods.filter(({ state }) => state !== 'terminating');
      const current = active.filter((pod) => pod.release === release);
      const old = active.filter((pod) => pod.release !== release);
      const ready = current.filter(({ state }) => state === 'ready').length;
      const missing = Math.min(replicas - current.length, replicas + 1 - active.length);
      if (storage === 'permanent' && old.length > 0) {
        // A StatefulSet replaces its pods from the last to the first, each when the previous replacement is ready.
        if (ready === current.length) await this.#replace(old[old.length - 1], release);
      } else if (missing > 0) await this.add(release, missing);
      // As in Kubernetes, an old pod goes only when a new one is ready, and unready old pods go first.
      else if (old.length + ready > replicas) this.#terminate(old.find(({ state }) => state !== 'ready') ?? old[0]);
      else if (this.pods.length === current.length && ready === replicas) return true;
    }
    return false;
  }

  /**
   * Creates pods at new addresses.
   * @param {Release} release
   * @param {number} count
   * @param {string} [name] The name of the pod whose directory a single new pod takes over.
   */
  async add(release, count, name) {
    const addresses = (await freeAddresses(count)).filter((address) => !usedAddresses.has(address));
    if (addresses.length < count) return void (await this.add(release, count, name));
    for (const address of addresses) usedAddresses.add(address);
    /** @type {Pod[]} */
    const added = addresses.map((address) => ({ address, name: name ?? randomUUID(), release, state: 'ready' }));
    this.#publish([...this.pods, ...added]);
    if (!release.lacksLibrary) for (const pod of added) this.#run(pod);
  }

  /**
   * Puts all pods into a crash loop whose backoff has reached `backoffMs`. Their restarts are evenly out of phase.
   * @param {() => number} crashAfterMs
   * @param {number} backoffMs
   */
  startCrashLoop(crashAfterMs, backoffMs) {
    for (const [index, pod] of this.pods.entries()) {
      pod.release = { crashAfterMs };
      pod.backoff = backoffFrom(backoffMs, (index + 0.5) / this.pods.length);
      pod.timer = setTimeout(() => this.crash(pod), crashAfterMs());
    }
  }

  /**
   * Kills a pod's process, which restarts at the same address.
   * @param {Pod} pod
   */
  crash(pod) {
    this.log(`${pod.address} crashes`);
    void pod.worker?.kill();
  }

  /**
   * Kills a pod's process and deletes the pod.
   * @param {Pod} pod
   */
  async destroy(pod) {
    this.#terminate(pod, 'SIGKILL');
    await pod.worker?.kill();
  }

  async stop() {
    const { pods } = this;
    this.pods = [];
    for (const pod of pods) {
      clearTimeout(pod.timer);
      pod.state = 'terminating';
    }
    await kill(pods.flatMap(({ worker }) => worker?.child ?? []));
    for (const cleanup of this.#cleanups) cleanup();
  }

  /**
   * @param {Pod} pod
   * @param {Release} release
   */
  async #replace(pod, release) {
    this.#terminate(pod);
    while (this.pods.includes(pod)) await sleep(20);
    await this.add(release, 1, pod.name);
  }

  /** @param {Pod} pod */
  #run(pod) {
    const { replicas, rate, root, storage } = this.#options;
    /** @type {Settings} */
    const settings = {
      listen: pod.address,
      addresses: this.pods.map(({ address }) => address),
      bootstrapExpect: Math.min(3, replicas),
      clusterToken: this.#clusterToken,
      rate,
      directory: storage === 'memory' ? undefined : join(root, pod.name),
      ephemeral: storage !== 'permanent',
    };
    this.log(`${pod.address} starts`);
    const { crashAfterMs } = pod.release;
    if (crashAfterMs) pod.timer = setTimeout(() => this.crash(pod), crashAfterMs());

    const onEvent = (/** @type {Message} */ { success, log, event, error, isLeader, isReady }) => {
      if (success) this.successes.push({ ...success, pod });
      if (log) this.log(`${pod.address} ${log}`);
      if (event === 'cluster_formed' || event === 'cluster_healed') this.historyBeganAt = now();
      pod.lastError = error ?? pod.lastError;
      pod.isLeader = isLeader ?? pod.isLeader === true;
      if (isReady && pod.worker?.child === child && pod.state === 'starting') {
        this.log(`${pod.address} is ready`);
        pod.state = 'ready';
      }
    };
    const worker = startChild(workerProgram('pod'), [JSON.stringify(settings)], { onEvent });
    const child = track(worker.child);
    Object.assign(pod, { worker, state: 'starting', isLeader: false });
    child.on('exit', (code) => {
      clearTimeout(pod.timer);
      delete pod.worker;
      if (!child.killed || code) this.unexpectedExits.push(`${pod.address} exited with code ${code}`);
      if (pod.state === 'terminating') return this.#delete(pod);
      pod.state = 'starting';
      pod.timer = setTimeout(() => this.#run(pod), pod.backoff?.next().value ?? restartDelayMs);
    });
  }

  /**
   * @param {Pod} pod
   * @param {NodeJS.Signals} signal
   */
  #terminate(pod, signal = pod.release.ignoresSigterm ? 'SIGKILL' : 'SIGTERM') {
    this.log(`${pod.address} gets ${signal}`);
    pod.state = 'terminating';
    clearTimeout(pod.timer);
    if (!pod.worker) return this.#delete(pod);
    void pod.worker.kill(signal);
    pod.timer = setTimeout(() => this.crash(pod), gracePeriodMs);
  }

  /** @param {Pod} pod */
  #delete(pod) {
    if (!this.pods.includes(pod)) return;
    this.log(`${pod.address} is deleted`);
    this.#publish(this.pods.filter((other) => other !== pod));
    this.#cleanups.push(listenSilently(pod.address));
  }

  /** @param {Pod[]} pods */
  #publish(pods) {
    this.pods = pods;
    const addresses = pods.map(({ address }) => address);
    // The call fails if the process has just died. Its successor gets the addresses when it starts.
    for (const { worker, address } of pods) {
      worker?.call('discover', addresses).catch((error) => this.log(`${address} ${error.message}`));
    }
  }
}
