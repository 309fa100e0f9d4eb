import type { Logger } from '@raft/core';
import { describeSuggestion } from '@raft/core/internal';
import type { Suggestion } from '@raft/core/internal';
import type { JoinOptions, ResolvedOptions } from './options.js';

/**
 * In production, logs a new cluster as a warning. Only the operator can tell a first deployment from a redeploy that
 * has lost all data.
 */
export function warningOfNewCluster(logger: Logger): Logger {
  if (process.env['NODE_ENV'] !== 'production') return logger;
  return (level, message, fields) =>
    level === 'info' && (fields?.['event'] === 'new_cluster' || fields?.['event'] === 'cluster_formed')
      ? logger('warn', `${message}; this is expected only on the first deployment`, fields)
      : logger(level, message, fields);
}

/** Logs the command that adds this node. It names the variables for the credentials, but never their values. */
export function warnOfWaitingToJoin({ members, tls, clusterTokens }: ResolvedOptions, logger: Logger): void {
  if (members === undefined || !('join' in members) || !members.join) return;
  const needs: string[] = [];
  if (clusterTokens !== undefined) needs.push('an admin token from clientTokens in RAFT_TOKEN');
  if (tls?.clientAuth === 'token' && tls.ca !== undefined) needs.push('a PEM file in RAFT_TLS_CA');
  if (tls && tls.clientAuth !== 'token') needs.push('PEM files in RAFT_TLS_CA, RAFT_TLS_CERT and RAFT_TLS_KEY');
  const condition = needs.length === 0 ? '' : `with ${needs.join(' and ')}, `;
  const suggestion: Suggestion = {
    advice: `waiting to be added to the cluster; ${condition}run`,
    program: 'raft-client',
    args: ['members', 'add', `${members.id}=${members.advertise}`],
  };
  /**
   * @event waiting_to_join The instance has `join: true`, and is not a member yet. Add it with the command in the
   * message.
   */
  logger('warn', describeSuggestion(suggestion), { event: 'waiting_to_join', suggestion });
}

const networkOptions = [
  'listen',
  'advertise',
  'clientTokens',
  'insecure',
  'voters',
  'bootstrapExpect',
  'removeAfterMs',
  'completeDiscovery',
  'zone',
] as const;

/** Ignored options are not errors, so that the same call works where a variable turns off `discover` or `thread`. */
export function warnOfIgnoredOptions(
  options: JoinOptions,
  { members, logger }: ResolvedOptions,
  clusterId: string,
): void {
  /** @event option_ignored An option of `joinCluster` has no effect in this configuration. The message says why. */
  const warn = (names: readonly string[], reason: string): void =>
    logger('warn', `ignoring ${names.join(', ')}: ${reason}`, { event: 'option_ignored', names });
  if (options.maxBlockedMs !== undefined && options.thread !== true) warn(['maxBlockedMs'], 'thread is not true');
  if (options.zone === '' && members !== undefined) warn(['zone'], 'it is empty');
  // A worker thread gets `discover` only as part of `members`.
  if (members !== undefined) return;
  const unused = networkOptions.filter((name) => options[name] !== undefined && options[name] !== false);
  if (unused.length > 0) warn(unused, 'without peers or discover, this instance is a cluster of one and opens no port');
  if (options.clusterId !== undefined && options.clusterId !== clusterId) {
    warn(
      ['clusterId'],
      `without peers or discover, the id is ${clusterId}, unless the directory was restored under another id`,
    );
  }
}
