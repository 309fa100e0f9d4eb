import { ownBackend } from './backend.js';
import type { Backend } from './backend.js';
import { loadMemberCode } from './member-code.js';
import { startLocalMember } from './member.js';
import type { LoadedOptions, ResolvedOptions } from './options.js';

/** Starts the member in this thread, or with `shared`, joins the processes that may already run it. */
export async function startBackend(options: LoadedOptions, resolved: ResolvedOptions): Promise<Backend> {
  const code = await loadMemberCode(options, resolved);
  if (options.shared !== true) return ownBackend(await startLocalMember(options, resolved, code));
  return (await import('./shared/shared-backend.js')).joinShared(options, resolved, resolved.directory!, code);
}
