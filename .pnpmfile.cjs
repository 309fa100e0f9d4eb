// What the manifest of a packed package has that the one in the repository cannot have.

/** @typedef {import('./scripts/packages.mjs').Manifest} Manifest */

/**
 * All packages have one version. A caret would exclude the next minor release before 1.0, which is compatible too.
 * @param {Manifest} manifest
 */
function compatibleRange({ version }) {
  return `>=${version} <${Number.parseInt(version, 10) + 1}`;
}

/**
 * As a peer, the core is installed once for a program. It is no peer in the repository, since changesets would then make each of its minor
 * releases a major one for all packages.
 * @param {Manifest} manifest
 */
function shareCore(manifest) {
  const { '@raft/core': core, ...dependencies } = manifest.dependencies ?? {};
  if (core === undefined) return manifest;
  const range = compatibleRange(manifest);
  return { ...manifest, dependencies, peerDependencies: { ...manifest.peerDependencies, '@raft/core': range } };
}

/**
 * The packages that the deprecated entry points in each `compat/` folder re-export.
 * @type {Record<string, string[]>}
 */
const compatTargets = { '@raft/proto': ['@raft/net', '@raft/storage-common'], '@raft/kv': ['@raft/cli'] };

/**
 * As peers, they are installed for programs that use those entry points. In the repository they would form a build cycle.
 * @param {Manifest} manifest
 */
function addCompatPeers(manifest) {
  const peers = (compatTargets[manifest.name] ?? []).map((name) => [name, compatibleRange(manifest)]);
  if (peers.length === 0) return manifest;
  return { ...manifest, peerDependencies: { ...manifest.peerDependencies, ...Object.fromEntries(peers) } };
}

/**
 * npm accepts a provenance only if the package names the repository whose workflow publishes it.
 * @param {Manifest} manifest
 */
function nameRepository(manifest) {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name } = process.env;
  if (!server || !name) return manifest;
  return { ...manifest, repository: { ...manifest.repository, url: `git+${server}/${name}.git` } };
}

/** @type {(manifest: Manifest) => Manifest} */
const beforePacking = (manifest) => nameRepository(addCompatPeers(shareCore(manifest)));

module.exports = { hooks: { beforePacking } };
