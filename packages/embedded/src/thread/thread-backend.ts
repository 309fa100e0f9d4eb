import type { Worker } from 'node:worker_threads';
import { InvalidArgumentError, NodeStoppedError } from '@raft/core';
import type { JobContext, NodeId, RaftError } from '@raft/core';
import { bindContext, finishesWithin, packageVersion, realTime } from '@raft/core/internal';
import type { LeaseLostError } from '@raft/kv';
import type { RenewalDelegate } from '@raft/kv/internal';
import type { Backend } from '../backend.js';
import type { JoinOptions, ResolvedOptions } from '../options.js';
import { WorkerConnector } from './channel.js';
import { JobRunner } from './job-runner.js';
import { Link } from './link.js';
import { fromPortable } from './portable-errors.js';
import type { ApplicationMethods, LinkToWorker, Start } from './protocol.js';
import { newSharedText, readText } from './shared-text.js';
import { msUntil, newSharedTime, readClock, setFromNow } from './shared-time.js';
import { readDefaults } from './thread-defaults.js';
import { diskWaitMs } from '../time-limit.js';

/** A worker with the events that may occur before this module has loaded. */
export interface LoadingWorker {
  readonly worker: Worker;
  /** Resolves when the worker listens or has exited. */
  readonly loaded: Promise<unknown>;
  readonly exited: Promise<{ readonly code: number; readonly cause: Error | undefined }>;
}

export function startMessage(options: JoinOptions, resolved: ResolvedOptions, owner: string): Omit<Start, 'clock'> {
  const { discover, stateMachine: _stateMachine, logger: _logger, onFatal: _onFatal, ...rest } = options;
  const { logger: _guardedLogger, members, ...common } = resolved;
  const { maxBlockedMs = 60_000 } = options;
  const hasDiscoverFunction = typeof discover === 'function';
  for (const [name, value] of Object.entries(rest)) checkPlain(name, value);
  return {
    owner,
    packageVersion,
    options: rest,
    resolved: { ...common, members: members && hasDiscoverFunction ? { ...members, discover: [] } : members },
    hasDiscoverFunction,
    maxBlockedMs,
    defaults: readDefaults(resolved.tls),
  };
}

/** Rejects getters and class instances. The worker's copy would silently lack their later values and methods. */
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
export class ThreadBackend implements Backend {
  id: NodeId = '';
  token = '';
  readonly connector: WorkerConnector;
  readonly #worker: Worker;
  readonly #link: LinkToWorker;
  readonly #jobs: JobRunner;
  readonly #onLeaseLost = new Map<number, (reason: LeaseLostError) => void>();
  readonly #loaded: Promise<unknown>;
  #lastLease = 0;
  #onFatal: ((error: RaftError) => void) | undefined;
  #failure: RaftError | undefined;
  #hasExited = false;
  #isStopping = false;

  constructor({ worker, loaded, exited }: LoadingWorker, options: JoinOptions, resolved: ResolvedOptions) {
    this.#loaded = loaded;
    this.#worker = worker;
    this.#link = new Link(this.#worker, this.#methods(options, resolved));
    this.#jobs = new JobRunner(this.#link);
    this.connector = new WorkerConnector(this.#link, options.shared !== true);
    void exited.then(({ code, cause }) => {
      this.#hasExited = true;
      const error = new NodeStoppedError(`the member's thread stopped: ${cause?.message ?? `exit code ${code}`}`, {
        cause,
      });
      if (!this.#isStopping && this.#failure === undefined && this.id !== '') {
        resolved.logger('error', error.message, { event: 'node_failed', error });
        this.#fail(error);
      }
      this.#link.end(error);
    });
  }

  async load(stateMachineUrl: string | undefined): Promise<void> {
    await this.#loaded;
    await this.#link.call('load', stateMachineUrl);
  }

  async start(start: Omit<Start, 'clock'>): Promise<void> {
    ({ id: this.id, token: this.token } = await this.#link.call('start', { ...start, clock: readClock() }));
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
    // Keep the process alive until the worker has stopped, even if `#fail` has called `unref`.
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
      listening() {},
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
