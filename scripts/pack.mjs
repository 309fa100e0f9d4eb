// `pnpm pack:all [FOLDER]` packs every package into FOLDER (default: packed) and prints install commands for common uses.
import { mkdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import pnpmfile from '../.pnpmfile.cjs';
import { packages, packAll, tarballName } from './packages.mjs';

const folder = resolve(process.argv.slice(2).find((argument) => argument !== '--') ?? 'packed');

// See `sharePeers` in .pnpmfile.cjs.
process.env['RAFT_PACK_FILES'] = 'true';
const manifests = packages.map(({ manifest }) => pnpmfile.hooks.beforePacking(manifest));
/** @param {import('./packages.mjs').Manifest} manifest */
const tarballOf = (manifest) => join(folder, tarballName(manifest));

mkdirSync(folder, { recursive: true });
for (const manifest of manifests) rmSync(tarballOf(manifest), { force: true });
packAll(folder);

console.log(
  `Packed ${manifests.length} packages into ${folder}. Install each together with the tarballs it depends on:\n`,
);
const guide = ['core', 'storage-memory', 'transport-memory', 'storage-file', 'transport-tcp', 'testkit'];
for (const [what, use] of Object.entries({
  'A library with files and TCP': ['@raft/core', '@raft/storage-file', '@raft/transport-tcp'],
  'A library with LevelDB and gRPC': ['@raft/core', '@raft/storage-level', '@raft/transport-grpc'],
  'A library in one process': ['@raft/core', '@raft/storage-memory', '@raft/transport-memory'],
  'Your state machine with storage, transports and tests': guide.map((name) => `@raft/${name}`),
  'Durable tasks in one process': ['@raft/tasks', '@raft/storage-memory', '@raft/transport-memory'],
  'Locks and leader-only jobs inside your application': ['@raft/embedded'],
  'Sessions, rate limits and a cache for a web application': ['@raft/embedded', '@raft/adapters'],
  'Your state machine with a change feed and point-in-time restores': ['archive', 'storage-file', 'transport-tcp'].map(
    (name) => `@raft/${name}`,
  ),
  'The raft-cluster, raft-server and raft-client commands': ['raft-server', 'raft-client'],
  'Your state machine with a remote client and the monitor': [
    'service',
    'monitor',
    'storage-file',
    'transport-tcp',
  ].map((name) => `@raft/${name}`),
}))
  console.log(`# ${what}\nnpm install ${withSiblings(use).map(tarballOf).join(' ')}\n`);

/**
 * Returns the named packages and all workspace packages that they depend on, directly or indirectly.
 * @param {string[]} names
 */
function withSiblings(names) {
  const needed = new Set(names);
  for (const name of needed) {
    const { dependencies, peerDependencies } = manifests.find((manifest) => manifest.name === name) ?? {};
    for (const sibling of Object.keys({ ...dependencies, ...peerDependencies }))
      if (manifests.some((one) => one.name === sibling)) needed.add(sibling);
  }
  return manifests.filter(({ name }) => needed.has(name));
}
