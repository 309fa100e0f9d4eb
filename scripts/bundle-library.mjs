import { isAbsolute, join } from 'node:path';
import { rolldown } from 'rolldown';
import { minifySync, parseSync } from 'rolldown/utils';
import { escapeNonAscii, writeBundle } from './chunks.mjs';
import { licenses } from './licenses.mjs';

/** @import { Manifest } from './packages.mjs' */

/**
 * Files that are run instead of imported, by output name. The simulator expects its worker next to the shared chunks.
 * @type {Record<string, Record<string, string>>}
 */
const programs = {
  '@raft/embedded': { 'raft-member-thread': './src/thread/start-thread.ts' },
  '@raft/testkit': { worker: './src/simulator/batch/worker.ts' },
};

/**
 * Bundles a library into its dist/: one file per entry point, and chunks for the code that they share. Node.js takes
 * much longer to load hundreds of small modules than a few large ones.
 * @param {string} folder
 * @param {Manifest} manifest
 */
export async function bundleLibrary(folder, manifest) {
  // All entry points are in one build, so that each module, and its state, exists only once.
  const bundle = await rolldown({
    cwd: folder,
    input: { ...Object.fromEntries(entryPoints(manifest.exports ?? {})), ...programs[manifest.name] },
    platform: 'neutral',
    // Other packages stay separate, so that an application has one copy of the core. The exception is croner,
    // whose objects never leave the package that uses it. Importing it separately slows down startup.
    external: (id) => !id.startsWith('.') && !isAbsolute(id) && id !== 'croner',
    resolve: { mainFields: ['main'], extensionAlias: { '.js': ['.ts', '.js'] } },
    transform: { target: 'es2026', define: { RAFT_PACKAGE_VERSION: JSON.stringify(manifest.version) } },
    plugins: [
      { name: 'minify-generated', renderChunk: minifyGenerated },
      { name: 'mark-pure', renderChunk: markPure },
      { name: 'name-errors', renderChunk: nameErrors },
    ],
  });
  const { output } = await bundle.generate({
    format: 'esm',
    chunkFileNames: '[name]-[hash].js',
    // An application's bundler cannot tell that these modules have no side effects, but it can drop a whole unused chunk.
    codeSplitting: {
      groups: [
        { name: 'generated', test: /generated[\\/]protos\.js$/ },
        // Code that needs only these helpers must not pull in protobufjs.
        { name: 'wire', test: /proto[\\/]src[\\/]wire\.ts$/ },
      ],
    },
    banner: ({ isEntry }) => (isEntry && manifest.name !== '@raft/core' ? versionCheck(manifest) : ''),
    // Bundlers preserve a comment that starts with /*!, so the license stays with the code.
    postBanner: ({ moduleIds }) => {
      const text = licenses(moduleIds);
      return text === '' ? '' : `/*! ${text}*/`;
    },
    // Classes and functions keep their names in stack traces, even if two modules use the same name.
    keepNames: true,
    minifyInternalExports: false,
    // The default removes dead code, including the calls that markPure annotates.
    minify: false,
    // Annotations such as @__PURE__ are for the application's bundler.
    comments: { annotation: true, jsdoc: false, legal: true },
    // The maps refer to src/, which is published too.
    sourcemap: true,
    sourcemapExcludeSources: true,
  });
  await bundle.close();

  writeBundle(
    join(folder, 'dist'),
    new Map(
      output.map((file) => [file.fileName, file.type === 'chunk' ? escapeNonAscii(file.code) : String(file.source)]),
    ),
  );
}

/**
 * Returns code that throws if the installed core has another version. The other dependencies have exact versions.
 * @param {Manifest} manifest
 */
function versionCheck({ name, version }) {
  return `import { requireCoreVersion } from "@raft/core/internal";\nrequireCoreVersion("${name} ${version}", "${version}");`;
}

/**
 * Returns the output name and source file of each entry point in an `exports` map, including conditional ones.
 * @param {object} conditions
 * @returns {[string, string][]}
 */
function entryPoints(conditions) {
  return Object.entries(conditions).flatMap(([key, target]) => {
    if (typeof target !== 'string') return entryPoints(target);
    return key === '@raft/source' ? [[target.slice('./src/'.length, -'.ts'.length), target]] : [];
  });
}

/**
 * Minifies the generated codecs, which are the largest chunk. Our own code stays readable.
 * @param {string} source
 * @param {import('rolldown').RenderedChunk} chunk
 */
function minifyGenerated(source, { name, fileName }) {
  if (name !== 'generated') return null;
  const keepNames = { function: true, class: true };
  const options = { module: true, compress: { keepNames }, mangle: { keepNames }, sourcemap: true };
  const { code, map, errors } = minifySync(fileName, source, options);
  if (errors.length > 0) throw new Error(`cannot minify ${fileName}: ${errors[0]?.message}`);
  return { code, map: JSON.stringify(map) };
}

/**
 * Marks the initializers of top-level constants as free of side effects. `"sideEffects": false` only lets an
 * application's bundler drop whole files, so one unused constant would otherwise keep everything that it refers to.
 * @param {string} source
 * @param {import('rolldown').RenderedChunk} chunk
 */
function markPure(source, { name, fileName }) {
  if (name === 'generated') return null;
  const initializers = parseSync(fileName, source)
    .program.body.flatMap((node) => (node.type === 'VariableDeclaration' ? node.declarations : []))
    .flatMap(({ id, init }) => (id.type === 'Identifier' && init !== null ? init : []))
    .filter(({ type }) => /^(Array|Call|New|Object)Expression$/.test(type));
  let code = source;
  for (const { start, end } of initializers.toReversed())
    code = `${code.slice(0, start)}/* @__PURE__ */ (() => (${code.slice(start, end)}))()${code.slice(end)}`;
  // The calls that keepNames adds would likewise keep the functions that they name.
  code = code.replaceAll(/^__name\(/gm, '/* @__PURE__ */ $&');
  // No line moves, so the source map stays valid.
  return { code, map: null };
}

/**
 * Writes the name of each error class into the class as a string, because an application's minifier renames classes.
 * The name becomes `error.name`, and identifies the class to other nodes, threads and copies of the package.
 *
 * It is a getter, because some compilers turn a static field into an assignment, which throws for `name`.
 * @param {string} source
 */
function nameErrors(source) {
  const errorClass = /^var (\w+)(?:\$\d+)? = class (?:\S+ )?extends \w*Error\S* \{/gm;
  // No line moves, so the source map stays valid.
  return { code: source.replaceAll(errorClass, '$& static get name() { return "$1"; }'), map: null };
}
