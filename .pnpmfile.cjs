// What the manifest of a packed package has that the one in the repository cannot have.

/**
 * As a peer, the core is installed once for a program. It is no peer in the repository, since changesets would then make each of its minor
 * releases a major one for all packages.
 */
function shareCore(manifest) {
  const { '@raft/core': core, ...dependencies } = manifest.dependencies ?? {};
  if (core === undefined) return manifest;
  // All packages have one version. A caret would exclude the next minor release before 1.0, which is compatible too.
  const range = `>=${manifest.version} <${Number.parseInt(manifest.version, 10) + 1}`;
  return { ...manifest, dependencies, peerDependencies: { ...manifest.peerDependencies, '@raft/core': range } };
}

/** npm accepts a provenance only if the package names the repository whose workflow publishes it. */
function nameRepository(manifest) {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name } = process.env;
  if (!server || !name) return manifest;
  return { ...manifest, repository: { ...manifest.repository, url: `git+${server}/${name}.git` } };
}

module.exports = { hooks: { beforePacking: (manifest) => nameRepository(shareCore(manifest)) } };
