import type { Logger } from '@raft/core';
import { shellWord } from '@raft/core/internal';
import type { ResolvedOptions } from './options.js';

/** The flags with which `raft-client` reaches the other instances. Credentials come from its environment. */
export function clientFlags({ id, network, tls }: ResolvedOptions): string {
  const { [id]: _own, ...others } = network?.peers ?? {};
  const servers = Object.values(others).join(',') || 'MEMBER_ADDRESS';
  return `--transport tcp --peers ${shellWord(servers)}${tls === undefined ? '' : ' --tls'}`;
}

/** The node and the transport end some warnings with a command, but do not know how a client reaches the cluster. */
export function completingCommands(resolved: ResolvedOptions): Logger {
  const { logger } = resolved;
  const flags = clientFlags(resolved);
  const command = /(?<=run ")(members add .*)(?="$)|(?<=\()raft-client (members move .*)(?=\)$)/;
  const complete = (_all: string, add?: string, move?: string): string => `raft-client ${add ?? move} ${flags}`;
  return (level, message, fields) =>
    logger(level, level === 'warn' ? message.replace(command, complete) : message, fields);
}
