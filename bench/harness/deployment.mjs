// A model of a Kubernetes Deployment with maxSurge 1 and maxUnavailable 0, whose pods are real processes.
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
 * @property {string} name Unique, unlike the address. It names the pod's scratch directory.
 * @property {Release} release
 * @property {'starting' | 'ready' | 'terminating'} state
 * @property {import('../../scripts/child.mjs').Child<Commands>} [worker]
 * @property {NodeJS.Timeout} [timer] Its next crash, restart or forced stop.
 * @property {boolean} [isLeader]
 * @property {string | undefined} [lastError]
 */

export const restartDelayMs = 1000;
const gracePeriodMs = 30_000;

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

  /** @param {{ replicas: number, rate: number, verbose: boolean, scratchRoot: string | undefined }} options */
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
    const { replicas } = this.#options;
    this.log('a rollout begins');
    for (const deadline = now() + timeoutMs; now() < deadline; await sleep(20)) {
      const active = this.pods.filter(({ state }) => state !== 'terminating');
      const current = active.filter((pod) => pod.release === release);
      const old = active.filter((pod) => pod.release !== release);
      const ready = current.filter(({ state }) => state === 'ready').length;
      const missing = Math.min(replicas - current.length, replicas + 1 - active.length);
      if (missing > 0) await this.add(release, missing);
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
   */
  async add(release, count) {
    const used = new Set(this.pods.map(({ address }) => address));
    // The port of a pod that has no process looks free.
    const addresses = (await freeAddresses(count + used.size)).filter((address) => !used.has(address));
    /** @type {Pod[]} */
    const added = addresses
      .slice(0, count)
      .map((address) => ({ address, name: randomUUID(), release, state: 'ready' }));
    this.#publish([...this.pods, ...added]);
    if (!release.lacksLibrary) for (const pod of added) this.#run(pod);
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

  /** @param {Pod} pod */
  #run(pod) {
    const { replicas, rate, scratchRoot } = this.#options;
    /** @type {Settings} */
    const settings = {
      listen: pod.address,
      addresses: this.pods.map(({ address }) => address),
      bootstrapExpect: Math.min(3, replicas),
      clusterToken: this.#clusterToken,
      rate,
      directory: scratchRoot && join(scratchRoot, pod.name),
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
      pod.timer = setTimeout(() => this.#run(pod), restartDelayMs);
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
