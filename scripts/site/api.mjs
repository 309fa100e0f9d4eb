// TypeDoc's options for `pnpm docs:api`: the reference of every public entry point.
import { join, posix, resolve } from 'node:path';
import { packages, root } from '../packages.mjs';

/** @import { Application } from './typedoc.js' */

/** These come first, because TypeDoc documents a symbol in the first module that exports it. */
const mainPackages = /^@raft\/(core|transport-|storage-(file|level|memory)|service|kv)/;
const sharedPackages = /^@raft\/(cli|net|proto|storage-common)/;
const order = [/^@raft\/core/, /^@raft\/service/, mainPackages, /^@raft\/embedded/];

/** @param {string} name */
const rankOf = (name) =>
  sharedPackages.test(name) ? order.length + 1 : [...order, /./].findIndex((one) => one.test(name));

/** The name to import, by source file. A subpath without a source only forwards to another package. */
const modules = new Map(
  packages
    .toSorted((a, b) => rankOf(a.manifest.name) - rankOf(b.manifest.name))
    .flatMap(({ folder, manifest }) =>
      Object.entries(manifest.exports ?? {}).flatMap(([subpath, { '@raft/source': source }]) =>
        source === undefined || subpath === './internal' || !manifest.name.startsWith('@raft/')
          ? []
          : [/** @type {const} */ ([join(folder, source), posix.join(manifest.name, subpath)])],
      ),
    ),
);

/** @param {Application} app */
function nameModules({ converter }) {
  converter.on('resolveBegin', ({ project }) => {
    for (const module of project.children)
      module.name = modules.get(resolve(project.files.getReflectionPath(module))) ?? module.name;
  });
}

export default {
  name: 'Raft for TypeScript',
  // TypeDoc reads these as glob patterns, which need forward slashes on Windows too.
  entryPoints: [...modules.keys()].map((path) => path.replaceAll('\\', '/')),
  sortEntryPoints: false,
  tsconfig: join(import.meta.dirname, 'tsconfig.api.json'),
  // `pnpm check` checks the types.
  skipErrorChecking: true,
  excludeInternal: true,
  excludeExternals: true,
  // A link to a source file needs a hosted repository.
  disableSources: true,
  readme: 'none',
  navigation: { includeGroups: true, includeFolders: false },
  searchInComments: true,
  treatWarningsAsErrors: true,
  plugin: [nameModules],
  out: join(root, 'reports/api'),
};
