import dns from 'node:dns';
import type { Worker } from 'node:worker_threads';
import { InvalidArgumentError, NodeStoppedError } from '@raft/core';
import type { JobContext, NodeId, RaftError } from '@raft/core';
import { bindContext, packageVersion, realTime } from '@raft/core/internal';
import type { LeaseLostError } from '@raft/kv';
import type { RenewalDelegate } from '@raft/kv/internal';
import { customServers } from '@raft/net/internal';
import type { Backend } from '../backend.js';
import type { JoinOptions, ResolvedOptions } from '../options.js';
import { WorkerConnector } from './channel.js';
import { JobRunner } from './job-runner.js';
import { Link } from './link.js';
import { fromPortable } from './portable-errors.js';
import { withoutPreloads } from './preloads.js';
import type { ApplicationMethods, LinkToWorker, Start } from './protocol.js';
import { newSharedText, readText } from './shared-text.js';
import { msUntil, newSharedTime, readClock, setFromNow } from './shared-time.js';
import { startWorker, startWorkerWithPreloads } from './start-worker.js';

export { loadStateMachine } from './load-state-machine.js';
import { diskWaitMs, finishesWithin } from '../time-limit.js';

/** The entry point of the worker. Tools that trace an application's files find the worker's code through this import. */
export async function runMember(): Promise<object> {
  return new (await import('./worker.js')).MemberWorker();
}

/** Starts the member in a worker thread. Throws like `joinCluster`. */
export async function joinInThread(
  options: JoinOptions,
  resolved: ResolvedOptions,
  { owner, stateMachineUrl }: { readonly owner: string; readonly stateMachineUrl: string | undefined },
): Promise<Backend & { readonly renewLease: RenewalDelegate }> {
  const { discover, stateMachine: _stateMachine, logger: _logger, onFatal: _onFatal, ...rest } = options;
  const { logger: _guardedLogger, members, ...common } = resolved;
  const { maxBlockedMs = 60_000 } = options;
  const hasDiscoverFunction = typeof discover === 'function';
  for (const [name, value] of Object.entries(rest)) checkPlain(name, value);
  const backend = await loadBackend(options, resolved, stateMachineUrl);
  await backend.start({
    packageVersion,
    options: rest,
    resolved: { ...common, members: members && hasDiscoverFunction ? { ...members, discover: [] } : members },
    hasDiscoverFunction,
    owner,
    maxBlockedMs,
    nameServers: customServers(),
    dnsOrder: dns.getDefaultResultOrder?.(),
  });
  return backend;
}

/**
 * A state machine may depend on any preloaded module, such as a loader or a polyfill, and would diverge from the other
 * replicas without it. Otherwise they are skipped, because they open ports and start agents.
 */
async function loadBackend(
  options: JoinOptions,
  resolved: ResolvedOptions,
  stateMachineUrl: string | undefined,
): Promise<ThreadBackend> {
  const preloading = (): ThreadBackend => new ThreadBackend(startWorkerWithPreloads(), options, resolved);
  const skipping = withoutPreloads();
  if (skipping !== undefined && stateMachineUrl !== undefined) return preloading().load(stateMachineUrl);
  const backend = new ThreadBackend(startWorker(skipping), options, resolved);
  try {
    return await backend.load(stateMachineUrl);
  } catch (error) {
    if (skipping === undefined) throw error;
    // This library may need a loader too, as it does with Yarn's Plug'n'Play.
    resolved.logger('debug', "restarting the member's thread with the preloaded modules", { error });
    return preloading().load(stateMachineUrl);
  }
}

/** The worker gets a copy, which would silently lack a getter's later values and a class's methods. */
function checkPlain(name: string, value: unknown): void {
  if ((typeof value !== 'object' && typeof value !== 'function') || value === null || ArrayBuffer.isView(value)) return;
  const descriptors = Object.entries(Object.getOwnPropertyDescriptors(value));
  const prototype: unknown = Object.getPrototypeOf(value);
  const isPlain = Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null;
  if (!isPlain || descriptors.some(([, descriptor]) => !('value' in descriptor)))
    throw new InvalidArgumentError(
      `cannot use ${name} with thread: it must be plain data, without functions or getters`,
    );
  for (const [key, descriptor] of descriptors) checkPlain(`${name}.${key}`, descriptor.value);
}

/** The application's side of a member that runs in a worker thread. */
class ThreadBackend implements Backend {
  id: NodeId = '';
  token = '';
  readonly connector: WorkerConnector;
  readonly #worker: Worker;
  readonly #link: LinkToWorker;
  readonly #jobs: JobRunner;
  readonly #onLeaseLost = new Map<number, (reason: LeaseLostError) => void>();
  #stopWaiting!: () => void;
  /** Resolves when the worker listens or has exited. */
  readonly #loaded = new Promise<void>((resolve) => (this.#stopWaiting = resolve));
  #lastLease = 0;
  #onFatal: ((error: RaftError) => void) | undefined;
  #failure: RaftError | undefined;
  #hasExited = false;
  #isStopping = false;

  constructor(worker: Worker, options: JoinOptions, resolved: ResolvedOptions) {
    this.#worker = worker;
    this.#link = new Link(this.#worker, this.#methods(options, resolved));
    this.#jobs = new JobRunner(this.#link);
    this.connector = new WorkerConnector(this.#link, options.shared !== true);
    let cause: Error | undefined;
    this.#worker.on('error', (error: Error) => (cause = error));
    this.#worker.on('exit', (code) => {
      this.#hasExited = true;
      const error = new NodeStoppedError(`the member's thread stopped: ${cause?.message ?? `exit code ${code}`}`, {
        cause,
      });
      if (!this.#isStopping && this.#failure === undefined && this.id !== '') {
        resolved.logger('error', error.message, { event: 'node_failed', error });
        this.#fail(error);
      }
      this.#link.end(error);
      this.#stopWaiting();
    });
  }

  async load(stateMachineUrl: string | undefined): Promise<this> {
    await this.#loaded;
    await this.#orTerminate(this.#link.call('load', stateMachineUrl));
    return this;
  }

  async start(start: Omit<Start, 'clock'>): Promise<void> {
    const starting = this.#link.call('start', { ...start, clock: readClock() });
    ({ id: this.id, token: this.token } = await this.#orTerminate(starting));
  }

  async #orTerminate<Result>(step: Promise<Result>): Promise<Result> {
    try {
      return await step;
    } catch (error) {
      await this.#worker.terminate();
      throw error;
    }
  }

  readonly renewLease: RenewalDelegate = ({ ageMs, ...grant }, onLost) => {
    const key = ++this.#lastLease;
    const renewedAt = newSharedTime();
    const loss = newSharedText();
    setFromNow(renewedAt, -ageMs);
    this.#onLeaseLost.set(key, onLost);
    this.#link.notify('renewLease', { ...grant, key, renewedAt, loss });
    return {
      ageMs: () => -msUntil(renewedAt),
      loss: () => readText(loss),
      locked: () => this.#link.notify('leaseLocked', key),
      stop: () => {
        this.#onLeaseLost.delete(key);
        this.#link.notify('stopRenewing', key);
      },
    };
  };

  whileLeader(task: (context: JobContext) => unknown, ...extra: unknown[]): () => Promise<void> {
    if (this.#failure !== undefined) throw new NodeStoppedError(this.#failure.message, { cause: this.#failure.cause });
    return this.#jobs.add(task, extra);
  }

  onFatal(listener: (error: RaftError) => void): void {
    this.#onFatal = listener;
    if (this.#failure !== undefined) realTime.setImmediate(() => listener(this.#failure!));
  }

  ready(timeoutMs: number, signal: AbortSignal | undefined): Promise<void> {
    return this.#link.call('ready', timeoutMs, signal);
  }

  inspect(request: unknown, signal?: AbortSignal): Promise<unknown> {
    return this.#link.call('inspect', request, signal);
  }

  async beginClose(): Promise<void> {
    // A failure has let the process exit without waiting for the worker.
    this.#worker.ref();
    await Promise.allSettled([this.#link.call('beginClose', undefined)]);
  }

  beginHandOver(leave: boolean): void {
    this.#link.notify('beginHandOver', leave);
  }

  async stop(leave: boolean): Promise<void> {
    if (this.#hasExited) return;
    try {
      await this.#link.call('stop', leave);
    } finally {
      this.#isStopping = true;
      // The module of the state machine may have opened something that keeps the thread alive. A thread that is
      // waiting for a hung disk ends only when the disk responds.
      await finishesWithin(this.#worker.terminate(), diskWaitMs);
      this.#jobs.abortAll(new NodeStoppedError('the cluster was closed'));
    }
  }

  #fail(error: RaftError): void {
    this.#failure = error;
    this.#worker.unref();
    this.#jobs.abortAll(error);
    this.#onFatal?.(error);
  }

  #methods({ discover }: JoinOptions, { logger }: ResolvedOptions): ApplicationMethods {
    return {
      listening: () => this.#stopWaiting(),
      ping() {},
      log({ level, message, fields }) {
        const entries = Object.entries(fields ?? {}).map(([name, value]) => [name, fromPortable(value)] as const);
        logger(level, message, fields && Object.fromEntries(entries));
      },
      fatal: (error) => this.#fail(fromPortable(error) as RaftError),
      discover: bindContext(async (_, signal) => (typeof discover === 'function' ? discover({ signal: signal! }) : [])),
      lateResponse: ({ id, response }) => this.connector.lateResponse(id, response),
      leaseLost: ({ key, reason }) => this.#onLeaseLost.get(key)?.(fromPortable(reason) as LeaseLostError),
      runJob: (run) => this.#jobs.run(run),
      abortRun: ({ run, reason }) => this.#jobs.abort(run, fromPortable(reason)),
    };
  }
}
