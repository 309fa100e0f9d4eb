// Helpers for publishing tarballs. `publish` is for release rehearsals and accepts only a loopback registry.
// `release.mjs` calls `send` to publish to a real one.
import { execFileSync } from 'node:child_process';

/**
 * Sets the registry for both scoped and unscoped packages, so that the user's npm configuration cannot redirect either.
 * @param {string} registry
 */
export const destination = (registry) => [`--registry=${registry}`, `--@raft:registry=${registry}`];

/** @param {string} registry */
export function registryFlags(registry) {
  const { hostname, host, protocol } = new URL(registry);
  if (protocol !== 'http:' || !['127.0.0.1', '[::1]', 'localhost'].includes(hostname))
    throw new Error(`${registry} is not on this machine: a rehearsal can only publish to a loopback registry`);
  return [...destination(registry), `--//${host}/:_authToken=rehearsal`];
}

/** The environment without the `npm_*` variables that pnpm sets for scripts, because npm warns about each of them. */
export const environment = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')));

/** @type {(tarball: string, registry: string) => void} */
export const publish = (tarball, registry) => send(tarball, registryFlags(registry));

/**
 * @param {string} tarball
 * @param {string[]} flags
 */
export function send(tarball, flags) {
  const quietly = ['--ignore-scripts', '--loglevel=error'];
  execFileSync('npm', ['publish', tarball, ...flags, '--access=public', '--tag=latest', ...quietly], {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: environment,
  });
}
