// TypeDoc's options for `pnpm docs:api`: the reference of every public entry point.
import { join, posix, resolve } from 'node:path';
import { packages, root } from '../packages.mjs';
import { applications, audiences, exportsOf } from './audiences.mjs';

/** @import { Application, Reflection } from './typedoc.js' */

/** A package takes the position of its first match. TypeDoc documents a symbol in the first module that exports it. */
const order = [
  /core/,
  /service/,
  /kv/,
  /embedded/,
  /storage-(?!common)|transport/,
  /adapters|archive|etcd|monitor|tasks|testkit/,
  /net$/,
  /./,
];

/** @param {string} name */
const rankOf = (name) => order.findIndex((pattern) => pattern.test(name));

/** The name to import, by source file. A subpath without a source only forwards to another package. */
export const modules = new Map(
  packages
    .toSorted((a, b) => rankOf(a.manifest.name) - rankOf(b.manifest.name))
    .flatMap(({ folder, manifest }) =>
      Object.entries(manifest.exports ?? {}).flatMap(([subpath, { '@raft/source': source }]) =>
        source === undefined || subpath.startsWith('./internal') || !manifest.name.startsWith('@raft/')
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

/**
 * A method can inherit its comment from an interface of `@raft/core`, with links to names that only that package has.
 * @param {Application} app
 */
function resolveLinksInCore({ converter }) {
  converter.addUnknownSymbolResolver(({ symbolReference }, { project }, link) => {
    const names = symbolReference?.path?.map(({ path }) => path);
    const target = link && names && project.getChildByName(['@raft/core', ...names]);
    return target && { target };
  });
}

/**
 * Groups the exports of each module by audience, with separate groups for errors and types.
 * @param {Application} app
 */
function groupByAudience({ converter }) {
  const suffixes = ['', ': errors', ': types'];
  converter.on('end', ({ project }) => {
    for (const module of project.children) {
      const { groups } = module;
      if (groups === undefined) continue;
      const exported = exportsOf(module.name, project.files.getReflectionPath(module));
      const children = groups.flatMap((group) => group.children).toSorted((a, b) => a.name.localeCompare(b.name, 'en'));
      /** @param {Reflection} child */
      const titleOf = (child) => {
        const found = exported.find(({ name }) => name === child.name);
        if (found === undefined) throw new Error(`cannot find the export ${child.name} of ${module.name}`);
        if (found.isType) return `${found.audience}: types`;
        return /^[A-Z]\w*Error$/.test(child.name) ? `${found.audience}: errors` : found.audience;
      };
      // TypeDoc is not installed in the workspace, so its class cannot be imported.
      const Group = groups[0].constructor;
      module.groups = audiences
        .flatMap((audience) => suffixes.map((suffix) => new Group(audience + suffix, module)))
        .map((group) => Object.assign(group, { children: children.filter((child) => titleOf(child) === group.title) }))
        .filter((group) => group.children.length > 0);
      // An entry point exports first what an application needs first.
      const names = exported.map(({ name }) => name);
      const main = module.groups.find(({ title }) => title === applications);
      main?.children.sort((a, b) => names.indexOf(a.name) - names.indexOf(b.name));
    }
  });
}

/**
 * Opens a function's page with its description and example. TypeDoc would put them below the signature, and repeat them
 * for each overload.
 * @param {Application} app
 */
function describeFunctionsOnce({ converter }) {
  converter.on('end', ({ project }) => {
    for (const exported of project.children.flatMap((module) => module.children ?? [])) {
      const { signatures = [] } = exported;
      const comment = signatures[0]?.comment;
      if (comment === undefined) continue;
      exported.comment ??= comment;
      for (const signature of signatures) if (textOf(signature) === textOf(exported)) signature.comment = undefined;
    }
  });
}

/** @param {Reflection} reflection */
const textOf = ({ comment }) => comment?.summary.map(({ text }) => text).join('');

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
  // The .proto files document the generated messages, whose hundreds of classes would crowd out other search results.
  externalPattern: ['**/node_modules/**', '**/proto/src/generated/**'],
  // A link to a source file needs a hosted repository.
  disableSources: true,
  externalSymbolLinkMappings: { '@types/node': { '"tls".connect': 'https://nodejs.org/api/tls.html' } },
  readme: 'none',
  navigation: { includeGroups: true, includeFolders: false },
  useFirstParagraphOfCommentAsSummary: true,
  searchInComments: true,
  treatWarningsAsErrors: true,
  plugin: [nameModules, resolveLinksInCore, groupByAudience, describeFunctionsOnce],
  out: join(root, 'reports/api'),
};
