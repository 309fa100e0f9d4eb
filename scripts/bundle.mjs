import { isBuiltin } from 'node:module';
import { basename, join } from 'node:path';
import { rolldown } from 'rolldown';
import { minifySync } from 'rolldown/utils';
import { escapeNonAscii, writeBundle } from './chunks.mjs';
import { licenses } from './licenses.mjs';

/**
 * Bundles the binaries of a package into a few files in its dist/. Without bundling, loading hundreds of modules would
 * take longer than most commands. Third-party licenses go into LICENSES.txt.
 * @param {string} folder
 * @param {import('./packages.mjs').Manifest} manifest
 */
export async function bundleCommands(folder, { bin = {}, dependencies = {} }) {
  const input = Object.fromEntries(
    Object.values(bin).map((file) => {
      const name = basename(file, '.js');
      return [name, `src/${name}.ts`];
    }),
  );

  const bundle = await rolldown({
    cwd: folder,
    input,
    platform: 'node',
    // Omit the comment that names each module, like all other comments. The source maps have the names.
    experimental: { attachDebugInfo: 'none' },
    // Packages with native code are installed as regular dependencies. @grpc/grpc-js needs @grpc/proto-loader only for
    // services that these binaries do not use, and bundling it would double their size.
    external: [...Object.keys(dependencies), '@grpc/proto-loader'],
    resolve: {
      conditionNames: ['@raft/source', 'import', 'node', 'default'],
      extensionAlias: { '.js': ['.ts', '.js'] },
    },
  });
  const { output } = await bundle.generate({
    format: 'esm',
    chunkFileNames,
    // Some dependencies import built-in modules without the prefix, which Deno accepts only inside node_modules.
    paths: (id) => (isBuiltin(id) ? id.replace(/^(node:)?/, 'node:') : id),
    // Merge these small modules, or each set of binaries that shares some would get its own chunk. YAML loads on demand.
    codeSplitting: {
      groups: [
        // token.ts and decode-message.ts are one small function each, which would otherwise get its own chunk.
        {
          name: 'generated',
          test: matches(/\/proto\/src\/(generated\/protos\.js|token\.ts|decode-message\.ts)$|\/node_modules\/yargs\//),
          priority: 1,
        },
        { name: 'libraries', test: matches(/\/node_modules\/pino\//) },
        {
          name: 'program',
          test: matches(
            /\/(cli\/src\/(?!certificates|tls-files)|core\/src\/(util\/(abort|backoff|callbacks|check-options|entries-after|typos)|clock|logger|types)\.ts$|server\/src\/(flags\/(?!config-(text|yaml|pitfalls))|node\/(http-connections|listen-error)))/,
          ),
        },
        // The server shares these with the etcd and HTTP ports, which load on demand.
        {
          name: 'requests',
          test: matches(
            /\/(service\/src\/(wire\/(request|response)|server\/(context|call-queue))|kv\/src\/(limits|wire\/command|server\/watch-scans)|extensions\/\w+\/(uuid|version-pairs)|util\/remedies|instruments\/heap|monitor\/src\/(host|readiness))\.ts$/,
          ),
        },
        // The server checks its addresses at startup, and the transports, which load on demand, use the same modules.
        {
          name: 'addresses',
          test: matches(
            /\/(net\/src\/(link\/(address|lookup|resolver|resolver-config|route)|discovery\/(discovery|own-address|records|source))|core\/src\/util\/suggestion)\.ts$/,
          ),
        },
        // The client's backup and bench commands load on demand, and share many small modules with the other commands.
        { name: 'cli', test: matches(/\/apps\/client\/src\/cli\.ts$/) },
      ],
    },
    // Compression would move each function with one caller into that caller, which then allocates a closure on every call.
    minify: 'dce-only',
    // Strip comments to reduce startup time.
    comments: false,
    // Source maps support `node --enable-source-maps`. Embedding the sources would double the install size.
    sourcemap: true,
    sourcemapExcludeSources: true,
  });
  await bundle.close();

  const files = new Map(
    output.map((file) => [file.fileName, file.type === 'chunk' ? escapeNonAscii(file.code) : String(file.source)]),
  );
  // The generated message codecs, yargs and pino are much of what the binaries load at startup, so minify them. Our own
  // code stays readable in stack traces.
  for (const file of output) {
    if (file.type !== 'chunk' || !['generated', 'libraries'].includes(file.name)) continue;
    const { code, errors } = minifySync(file.fileName, file.code, { module: true });
    if (errors.length > 0) throw new Error(`cannot minify ${file.fileName}: ${errors[0]?.message}`);
    files.set(file.fileName, escapeNonAscii(code));
    files.delete(`${file.fileName}.map`);
  }
  files.set('LICENSES.txt', licenses(output.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []))));
  writeBundle(join(folder, 'dist'), files);
}

/**
 * Module ids are native paths, so they contain backslashes on Windows.
 * @param {string} id
 */
function withSlashes(id) {
  return id.replaceAll('\\', '/');
}

/** @type {(pattern: RegExp) => (id: string) => boolean} */
function matches(pattern) {
  return (id) => pattern.test(withSlashes(id));
}

/**
 * Names a lazily loaded chunk, such as a transport or a storage backend, after its package.
 * @param {import('rolldown').PreRenderedChunk} chunk
 */
function chunkFileNames({ name, facadeModuleId }) {
  const packageName = /\/(?:packages|apps)\/([\w-]+)\/src\/index/.exec(withSlashes(facadeModuleId ?? ''))?.[1];
  return `${packageName ?? name}-[hash].js`;
}
