import type { Address, LogLevel, NodeId, RequestOptions } from '@raft/core';
import type { DelegatedGrant } from '@raft/kv/internal';
import type { JoinOptions, ResolvedOptions } from '../options.js';
import type { Link } from './link.js';
import type { Portable } from './portable-errors.js';
import type { SharedText } from './shared-text.js';
import type { ClockReading, SharedTime } from './shared-time.js';
import type { ThreadDefaults } from './thread-defaults.js';

// The worker runs the same `Backend` as an application without `thread` would, and so can be the host or a guest of
// `shared`. These calls carry that interface, the callbacks among the options, and the leases across the threads.

/** The options without their functions. */
export interface Start {
  /** The version that the application has loaded. The worker loads the one that is on disk now. */
  readonly packageVersion: string;
  readonly options: JoinOptions;
  readonly resolved: Omit<ResolvedOptions, 'logger'>;
  readonly hasDiscoverFunction: boolean;
  readonly owner: string;
  readonly maxBlockedMs: number;
  readonly clock: ClockReading;
  readonly defaults: ThreadDefaults;
}

export interface ClientRequest extends Pick<RequestOptions, 'timeoutMs' | 'receivingTimeoutMs'> {
  readonly channel: number;
  readonly address: Address;
  readonly payload: Uint8Array;
  /** Set if the caller wants a response that arrives after the timeout. */
  readonly lateId: number | undefined;
}

export interface SharedLease extends Omit<DelegatedGrant, 'ageMs'> {
  readonly key: number;
  /** When the grant, or the last acknowledged renewal, was sent. A release still needs it after the lease has ended. */
  readonly renewedAt: SharedTime;
  /** Why the worker has stopped renewing the lease. */
  readonly loss: SharedText;
}

export interface WorkerMethods {
  load(stateMachineUrl: string | undefined): Promise<void>;
  start(start: Start): Promise<{ readonly id: NodeId; readonly token: string }>;
  request(request: ClientRequest, signal: AbortSignal | undefined): Promise<Uint8Array>;
  closeChannel(channel: number): void;
  ready(timeoutMs: number, signal: AbortSignal | undefined): Promise<void>;
  inspect(request: unknown, signal: AbortSignal | undefined): Promise<unknown>;
  renewLease(lease: SharedLease): void;
  leaseLocked(key: number): void;
  stopRenewing(key: number): void;
  addJob(job: number): void;
  /** Resolves once the job's last run has returned. */
  stopJob(job: number): Promise<void>;
  /** The application has found that the run's lease has lapsed. */
  runLapsed(run: number): void;
  beginClose(nothing: undefined): Promise<void>;
  beginHandOver(leave: boolean): void;
  stop(leave: boolean): Promise<void>;
}

export interface JobRun {
  readonly job: number;
  readonly run: number;
  readonly token: number;
  /** No other node can start the job before this time. */
  readonly heldUntil: SharedTime;
}

export interface ApplicationMethods {
  /** Announces that the worker is listening. Bun and Deno drop messages that arrive earlier. */
  listening(argument: undefined): void;
  ping(nothing: undefined): void;
  log(line: {
    readonly level: LogLevel;
    readonly message: string;
    readonly fields: Record<string, Portable> | undefined;
  }): void;
  fatal(error: Portable): void;
  discover(nothing: undefined, signal: AbortSignal | undefined): Promise<readonly Address[]>;
  lateResponse(late: { readonly id: number; readonly response: Uint8Array }): void;
  leaseLost(lost: { readonly key: number; readonly reason: Portable }): void;
  /** Settles once the task has returned and its signal has aborted. */
  runJob(run: JobRun): Promise<void>;
  abortRun(abort: { readonly run: number; readonly reason: Portable }): void;
}

export type LinkToWorker = Link<ApplicationMethods, WorkerMethods>;
export type LinkToApplication = Link<WorkerMethods, ApplicationMethods>;

/** Copies a view's bytes before they are posted, because a structured clone copies the whole underlying buffer. */
export const compact = (bytes: Uint8Array): Uint8Array =>
  bytes.length === bytes.buffer.byteLength ? bytes : new Uint8Array(bytes);
