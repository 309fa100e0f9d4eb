import type { Logger } from '@raft/core';
import { shellWord } from '@raft/core/internal';
import { clientFlags } from './client-commands.js';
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

/** The command ends the message, so that it can be copied. Credentials come from the operator's environment. */
export function warnOfWaitingToJoin(resolved: ResolvedOptions): void {
  const { id, network, tls, clusterTokens, logger } = resolved;
  if (network === undefined) return;
  const command = `raft-client members add ${shellWord(`${id}=${network.address}`)} ${clientFlags(resolved)}`;
  const needs: string[] = [];
  if (clusterTokens !== undefined) needs.push('an admin token from clientTokens in RAFT_TOKEN');
  if (tls?.clientAuth === 'token' && tls.ca !== undefined) needs.push('a PEM file in RAFT_TLS_CA');
  if (tls && tls.clientAuth !== 'token') needs.push('PEM files in RAFT_TLS_CA, RAFT_TLS_CERT and RAFT_TLS_KEY');
  const condition = needs.length === 0 ? '' : `with ${needs.join(' and ')}, `;
  logger('warn', `waiting to be added to the cluster; ${condition}run: ${command}`, { event: 'waiting_to_join' });
}
