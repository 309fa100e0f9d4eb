import { resolve } from 'node:path';
import { shellQuote, startCommand } from '@raft/cli/internal';
import type { MemberOptions } from '@raft/member/internal';
import type { ServerOptions } from './options.js';

/** Describes how `raft-client` reaches this node's cluster from this machine. It needs no cluster ID. */
export function commandStyle({ transportName, tls }: ServerOptions): MemberOptions['commands'] {
  const tlsFlags = tls !== undefined && tls.files.ca === undefined ? ['--tls'] : [];
  for (const part of tls?.clientAuth === 'certificate' ? (['ca', 'cert', 'key'] as const) : (['ca'] as const)) {
    const file = tls?.files[part];
    if (file !== undefined) tlsFlags.push(`--tls-${part}`, resolve(file.path));
  }
  return { transport: transportName, tlsFlags, start: startCommand, quote: shellQuote };
}
