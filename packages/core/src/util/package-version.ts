import { InvalidArgumentError } from '../errors.js';

/** Defined by scripts/bundle-library.mjs. */
declare const RAFT_PACKAGE_VERSION: string | undefined;

export const packageVersion: string = typeof RAFT_PACKAGE_VERSION === 'string' ? RAFT_PACKAGE_VERSION : 'source';

/**
 * The packages share `/internal` entry points, which can change in any release. The build makes each entry point call
 * this when it loads, because some package managers only warn about a peer dependency with the wrong version.
 */
export function requireCoreVersion(user: string, version: string): void {
  if (version !== packageVersion) throw mixedVersions(`cannot load ${user} with @raft/core ${packageVersion}`);
}

export function mixedVersions(problem: string): InvalidArgumentError {
  return new InvalidArgumentError(`${problem}; install the same version of all @raft packages`);
}
