import { isAbsolute } from 'node:path';
import type { CommandVersions } from '@raft/core';
import type { AnyStateMachine, App, AppStateMachine, CommandOf } from './app/types.js';
import type { JoinOptions } from './options.js';
import { copyOptions } from './copy-options.js';
import type { Cluster, SharedCluster } from './cluster.js';

/** @inline */
type WithoutNode = { readonly shared: true } | { readonly thread: true };
/** @inline */
interface WithNode {
  readonly shared?: false | undefined;
  readonly thread?: false | undefined;
}
/** @inline */
type MaybeWithNode = { readonly shared: boolean | undefined } | { readonly thread: boolean | undefined };
/**
 * A URL says nothing about the machine's type, so pass that as the type argument.
 * @inline
 */
type WithMachine<Machine> = WithThis<Machine> & {
  readonly stateMachine: Machine | URL;
  readonly commandVersions?: CommandVersions<CommandOf<Machine>> | undefined;
};
/**
 * Types `this` in an inline state machine, which would otherwise include `URL`. The first `ThisType` takes precedence. The
 * condition hides it until `Machine` has been inferred, because using it would end the inference.
 * @inline
 */
interface WithThis<Machine> {
  readonly stateMachine: ([Machine] extends [() => unknown] ? unknown : ThisType<Machine & AnyStateMachine>) &
    ThisType<AnyStateMachine>;
}
/** @inline */
interface WithApp<Machine> {
  /** Your state machine's `propose`, `read` and `subscribe`. They work on every instance, whether it leads or not. */
  readonly app: App<Machine>;
}

/**
 * Starts this instance's node, with storage, TCP, discovery, and a key-value store with locks and cron jobs.
 *
 * To choose the storage and transport yourself, use `startNode` of `@raft/core`. Resolves without waiting for the other
 * instances: calls wait for a leader until they time out. With `stateMachine`, the result also has `app`.
 *
 * Throws `InvalidArgumentError`, `StorageError`, `TransportError` or, if the node fails while it
 * starts, `NodeStoppedError`, and leaves nothing running.
 *
 * @example
 * ```ts
 * import { joinCluster } from '@raft/embedded';
 *
 * // Without `discover` or `peers`, this is a cluster of one.
 * const cluster = await joinCluster({ directory: 'data' });
 * await cluster.kv.set('flags/beta', 'on');
 * await cluster.kv.withLock('report', () => console.log('holding the lock'));
 * await cluster.close();
 * ```
 */
export function joinCluster<Machine extends AppStateMachine>(
  options: JoinOptions & WithoutNode & WithMachine<Machine>,
): Promise<SharedCluster & WithApp<Machine>>;
export function joinCluster(options: JoinOptions & WithoutNode): Promise<SharedCluster>;
export function joinCluster<Machine extends AppStateMachine>(
  options: JoinOptions & WithNode & WithMachine<Machine>,
): Promise<Cluster & WithApp<Machine>>;
export function joinCluster(options: JoinOptions & WithNode): Promise<Cluster>;
export function joinCluster<Machine extends AppStateMachine>(
  options: JoinOptions & MaybeWithNode & WithMachine<Machine>,
): Promise<SharedCluster & Partial<Pick<Cluster, 'node'>> & WithApp<Machine>>;
export function joinCluster(
  options: JoinOptions & MaybeWithNode,
): Promise<SharedCluster & Partial<Pick<Cluster, 'node'>>>;
// If the options have the plain type `JoinOptions`, assume that neither `shared` nor `thread` is set.
export function joinCluster<Machine extends AppStateMachine>(
  options: JoinOptions & WithMachine<Machine>,
): Promise<Cluster & WithApp<Machine>>;
export function joinCluster(options: JoinOptions): Promise<Cluster>;
export async function joinCluster(given: JoinOptions): Promise<SharedCluster> {
  const options = copyOptions(given);
  // The application may change its working directory while the library loads.
  const base = typeof options?.directory === 'string' && !isAbsolute(options.directory) ? process.cwd() : '';
  // Both threads need most of the library. Start the worker first, so that they load it in parallel.
  const thread =
    (options as JoinOptions | undefined)?.thread === true
      ? (await import('./thread/start-thread.js')).startThread(options)
      : undefined;
  try {
    return await (await import('./start-instance.js')).startInstance(options, thread, base);
  } catch (error) {
    await thread?.cancel();
    throw error;
  }
}
