import type { Logger } from '@raft/core';
import { describeSuggestion } from '@raft/core/internal';
import type { Suggestion } from '@raft/core/internal';
import type { ResolvedOptions } from './options.js';

/** The first deployment looks the same as a redeploy that has lost every directory, so only the operator can tell. */
export function warningOfNewCluster(logger: Logger): Logger {
  const advice =
    'unless this is the first deployment, the directories were lost, ' +
    'so fencing tokens start over and finished once jobs can run again';
  return (level, message, fields) =>
    fields?.['event'] === 'new_cluster'
      ? logger('warn', `${message}; ${advice}`, fields)
      : logger(level, message, fields);
}

/** Credentials come from the operator's environment. */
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
  logger('warn', describeSuggestion(suggestion), { event: 'waiting_to_join', suggestion });
}
