import { resolve } from 'node:path';
import { shellQuote, startCommand } from '@raft/cli/internal';
import type { ServerOptions } from './options.js';

/** A membership command in a log message, with its argument as `shellWord` writes it. */
const commandPattern = /(?:raft-client |(?<=run "))(members (?:add|move) (?:[\w@%+=:,./-]+|'(?:'\\''|[^'])*'))/g;

/**
 * Completes the `raft-client` command that a log message suggests, so that it works as printed. The Raft core and the
 * transports cannot know how a client reaches the cluster.
 */
export function withClientFlags(message: string, options: ServerOptions): string {
  return message.replaceAll(
    commandPattern,
    (_match, command: string) => `${startCommand('raft-client')} ${command} ${clientFlags(options)}`,
  );
}

/** Returns the flags with which `raft-client` reaches this node's cluster from this machine. It needs no cluster ID. */
function clientFlags({ transportName, peers, advertise, tls }: ServerOptions): string {
  // This node comes last, because it may not be a member yet.
  const others = [...(peers?.values() ?? [])].filter((address) => address !== advertise);
  const flags = ['--transport', transportName, '--peers', [...others, advertise].join(',')];
  if (tls !== undefined && tls.files.ca === undefined) flags.push('--tls');
  for (const part of tls?.clientAuth === 'certificate' ? (['ca', 'cert', 'key'] as const) : (['ca'] as const)) {
    const file = tls?.files[part];
    if (file !== undefined) flags.push(`--tls-${part}`, resolve(file.path));
  }
  return flags.map((flag) => shellQuote(flag)).join(' ');
}
