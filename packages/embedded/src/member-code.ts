import { loadDiscovery } from '@raft/member/internal';
import type * as AppInstance from './app/instance.js';
import type * as Disk from './disk.js';
import type * as Inspector from './inspector.js';
import type { LoadedOptions, ResolvedOptions } from './options.js';
import type * as RestoredDirectory from './restored-directory.js';

/** The modules that only some members need. Each is undefined unless the options call for it. */
export interface MemberCode {
  readonly app: typeof AppInstance | undefined;
  readonly files: typeof Disk | undefined;
  readonly restored: typeof RestoredDirectory | undefined;
  readonly inspector: typeof Inspector | undefined;
}

/**
 * Loads all code that a member with these options can ever need. Nothing may be imported after `joinCluster` has
 * resolved: by the time of a takeover or a request, `npm install` may have replaced the files with another version.
 */
export async function loadMemberCode(options: LoadedOptions, resolved: ResolvedOptions): Promise<MemberCode> {
  const { directory, members } = resolved;
  const mayBeRestored = members === undefined && directory !== undefined && options.clusterId !== undefined;
  const [app, files, restored, inspector] = await Promise.all([
    options.stateMachine === undefined ? undefined : import('./app/instance.js'),
    directory === undefined ? undefined : import('./disk.js'),
    mayBeRestored ? import('./restored-directory.js') : undefined,
    // Otherwise, a monitor reads the node directly.
    options.shared === true || options.thread === true ? import('./inspector.js') : undefined,
    members !== undefined && 'discover' in members ? loadDiscovery() : undefined,
  ]);
  return { app, files, restored, inspector };
}
