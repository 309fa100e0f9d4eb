// TypeDoc's options for `pnpm docs:site`: the manual, the API reference and the playground. The sidebar follows
// docs/README.md, so the pages need no front matter, which would show in the repository.
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { root } from '../packages.mjs';
import api from './api.mjs';

/** @import { Application, MarkdownParser, Reflection } from './typedoc.js' */

const home = join(root, 'README.md');
const index = join(root, 'docs/README.md');
const apiSection = 'API reference';

/** @param {string} path */
const read = (path) => readFileSync(path, 'utf8');

/** The section of each page, in the order of the sidebar. TypeDoc shows the pages of `None` at the top level. */
const sections = new Map([[index, 'None']]);

/** @type {(from: string, text: string, section: string) => void} */
function addLinkedPages(from, text, section) {
  for (const [, link] of text.matchAll(/\]\(([\w./-]+\.md)[#)]/g)) {
    const path = resolve(dirname(from), link);
    // TypeDoc reports a link to a missing page.
    if (path === home || sections.has(path) || !existsSync(path)) continue;
    const isExample = relative(root, path).startsWith('examples');
    sections.set(path, path.endsWith('.zh-CN.md') ? '中文' : isExample ? 'Examples' : section);
  }
}

const parts = read(index).split(/^## /m).slice(1);
const titles = parts.map((text) => text.slice(0, text.search(/\r?\n/)));
for (const [at, text] of parts.entries()) addLinkedPages(index, text, titles[at]);
// A page that the index does not list joins the first page that links to it.
for (const [path, section] of sections) addLinkedPages(path, read(path), section);

/** @param {Application} app */
function arrangePages({ converter, renderer }) {
  /** @type {Map<Reflection, string>} */
  const headings = new Map();
  converter.on('resolveBegin', ({ project: { documents, files } }) => {
    for (const page of documents) {
      const path = resolve(files.getReflectionPath(page));
      const prose = read(path).replaceAll(/^```.*?^```/gms, '');
      const own = prose.replaceAll('`', '').match(/(?<=^#+ ).*/gm) ?? [];
      page.name = own[0] ?? basename(path, '.md');
      page.frontmatter.group = sections.get(path) ?? 'None';
      headings.set(page, own.join(' '));
    }
    // A browser would download a linked source file instead of showing it.
    for (const path of files.getMediaPaths().filter((media) => !media.endsWith('.svg')))
      files.names.set(files.registerAbsolute(path).target, `${relative(root, path).replaceAll('\\', '/')}.txt`);
  });
  converter.on('end', ({ project }) => {
    /** @type {Reflection[]} */
    const pages = [...headings.keys()];
    for (const group of project.groups) {
      if (group.title === 'Modules') group.title = apiSection;
      else group.children.sort((a, b) => pages.indexOf(a) - pages.indexOf(b));
    }
  });
  renderer.on('prepareIndex', ({ searchResults, searchFields, searchFieldWeights }) => {
    // The ranking penalizes fields that are longer than average, and thousands of symbols have no headings or text.
    Object.assign(searchFieldWeights, { headings: 1000, document: 40 });
    for (const [at, result] of searchResults.entries()) searchFields[at].headings = headings.get(result) ?? '';
  });
}

/** @param {Application} app */
function addPlayground({ options, renderer }) {
  renderer.on('endRender', () =>
    cpSync(join(root, 'apps/dashboard/dist'), join(options.getValue('out'), 'playground'), { recursive: true }),
  );
}

/**
 * Lets the site work under any path, and from disk, where a folder's URL does not open its index.html.
 * @param {Application} app
 */
function makeLinksRelative({ renderer }) {
  renderer.on('endPage', (page) => {
    const top = '../'.repeat(page.url.split('/').length - 1);
    page.contents = page.contents
      .replaceAll(/href="(?:\.\.?\/)+(?=[#"])/g, `href="${top}index.html`)
      .replaceAll('href="/', `href="${top}`);
  });
}

/**
 * TypeDoc omits code spans from a heading's anchor and from the table of contents. As plain text, they get GitHub's anchors.
 * @param {MarkdownParser} parser
 */
function markdownItLoader(parser) {
  parser.core.ruler.push('plain-headings', ({ tokens }) => {
    const spans = tokens.flatMap(({ type }, at) => (type === 'heading_open' ? tokens[at + 1].children : []));
    for (const span of spans) if (span.type === 'code_inline') span.type = 'text';
  });
}

export default {
  ...api,
  readme: home,
  headings: { readme: false, document: false },
  projectDocuments: [...sections.keys()].map((path) => path.replaceAll('\\', '/')),
  groupOrder: ['None', ...titles.flatMap((title) => (title === 'Reference' ? [title, 'Modules'] : title)), '*'],
  navigationLinks: { Manual: '/documents/Documentation.html', Playground: '/playground/index.html' },
  searchInDocuments: true,
  searchGroupBoosts: { Examples: 0.3, Packages: 0.3 },
  highlightLanguages: ['bash', 'diff', 'javascript', 'json', 'sql', 'toml', 'typescript', 'yaml'],
  markdownItLoader,
  customCss: join(import.meta.dirname, 'site.css'),
  plugin: [...api.plugin, arrangePages, addPlayground, makeLinksRelative],
  out: join(root, 'reports/site'),
};
