// Run in the folder of an app, whose package.json names its programs. Writes each to dist/ with all that it imports in a few files: to find,
// read and link hundreds of them takes a program longer than most commands do. What others wrote brings its licence along.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { rolldown } from 'rolldown';
import { listFile, removeStaleChunks } from './chunks.mjs';

const { bin, dependencies = {} } = JSON.parse(readFileSync('package.json', 'utf8'));
const input = Object.fromEntries(
  Object.values(bin).map((file) => {
    const name = basename(file, '.js');
    return [name, `src/${name}.ts`];
  }),
);

const bundle = await rolldown({
  input,
  platform: 'node',
  // Packages with compiled parts of their own are installed as they are. @grpc/grpc-js would load the other one for services that no program of
  // ours has, and it is as large as all the rest.
  external: [...Object.keys(dependencies), '@grpc/proto-loader'],
  resolve: { conditionNames: ['@raft/source', 'import', 'node', 'default'], extensionAlias: { '.js': ['.ts', '.js'] } },
});
const { output } = await bundle.generate({
  format: 'esm',
  chunkFileNames,
  // Each set of programs that share some of these small files would get a chunk of its own. YAML is loaded on demand.
  codeSplitting: {
    groups: [
      {
        name: 'program',
        test: /\/(cli\/src\/|server\/src\/(flags\/(?!config-text)|node\/http-connections))/,
      },
    ],
  },
  // Less to read at each start.
  comments: false,
  // For `node --enable-source-maps`; the texts of the sources would double what users install.
  sourcemap: true,
  sourcemapExcludeSources: true,
});
await bundle.close();

const files = new Map(
  output.map((file) => [file.fileName, file.type === 'chunk' ? inAscii(file.code) : String(file.source)]),
);
files.set('LICENSES.txt', licenses(output.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []))));
files.set(listFile, [...files.keys()].join('\n'));
mkdirSync('dist', { recursive: true });
// Programs may be running from here: what stays the same is not touched.
for (const [name, text] of files)
  if (!existsSync(join('dist', name)) || readFileSync(join('dist', name), 'utf8') !== text)
    writeFileSync(join('dist', name), text);
removeStaleChunks('dist');

/**
 * A transport, a storage or whatever else is loaded on demand is named after its package.
 * @param {import('rolldown').PreRenderedChunk} chunk
 */
function chunkFileNames({ name, facadeModuleId }) {
  const place = /\/(?:packages|apps)\/([\w-]+)\/src\/index/.exec(facadeModuleId ?? '')?.[1];
  return `${place ?? name}-[hash].js`;
}

/**
 * Without comments, whatever is not ASCII is in a text or a regular expression, where an escape is the same. A single other character
 * doubles what Node.js keeps of the whole file, and a server takes a tenth longer to start.
 * @param {string} code
 */
function inAscii(code) {
  return code.replace(/[^\0-\x7f]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/**
 * The licences of the packages that these files are from.
 * @param {string[]} files
 */
function licenses(files) {
  const folders = new Set(files.flatMap((file) => /^.*\/node_modules\/(@[^/]+\/)?[^/]+(?=\/)/.exec(file)?.[0] ?? []));
  return [...folders]
    .map((folder) => {
      const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
      const file = readdirSync(folder).find((each) => /^licen[cs]e/i.test(each));
      return `${name} ${version} (${license})\n\n${file === undefined ? '' : readFileSync(join(folder, file), 'utf8').trim()}\n`;
    })
    .toSorted()
    .join(`\n${'-'.repeat(80)}\n\n`);
}
