// Builds the page as a single HTML file that works both from disk and from a server.
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { rolldown } from 'rolldown';
import { readRules } from './rules.mjs';

const here = resolve(import.meta.dirname, '..');
const scenarios = resolve(here, '../../packages/testkit/scenarios');

/**
 * Escapes code for an inline script, which would otherwise end at the first `</script`, even inside a string.
 * @param {string} text
 */
const inline = (text) => text.replaceAll('</script', String.raw`<\/script`).replaceAll('<!--', String.raw`<\!--`);

/**
 * Bundles a source file and its imports into one classic script.
 * @param {string} source
 * @param {{ plugins?: import('rolldown').Plugin[], keepNames?: boolean }} options
 */
export async function makeScript(source, { plugins = [], keepNames = false }) {
  const bundle = await rolldown({
    input: join(here, 'src', source),
    plugins,
    cwd: here,
    platform: 'browser',
    // Bundle from the sources, so that a plugin can change them.
    resolve: {
      conditionNames: ['@raft/source', 'browser', 'import', 'default'],
      extensionAlias: { '.js': ['.ts', '.tsx', '.js'] },
    },
  });
  const { output } = await bundle.generate({ format: 'iife', minify: true, keepNames });
  const { code, imports } = output[0];
  if (imports.length > 0) throw new Error(`cannot bundle ${imports.join(', ')} for the browser; remove the import`);
  return code;
}

/**
 * Returns the page's HTML. Tests pass rolldown `plugins` to inject a bug into the Raft core.
 * @param {import('rolldown').Plugin[]} plugins
 */
export async function makePage(plugins = []) {
  const code = await makeScript('main.tsx', { plugins });
  const data = {
    scenarios: Object.fromEntries(
      readdirSync(scenarios).map((file) => [file.replace(/\.txt$/, ''), readFileSync(join(scenarios, file), 'utf8')]),
    ),
    rules: Object.fromEntries(Object.entries(readRules()).filter(([name]) => code.includes(name))),
  };

  /** @type {Record<string, string>} */
  const parts = {
    style: ['style.css', 'live/live.css'].map((file) => readFileSync(join(here, 'src', file), 'utf8')).join('\n'),
    data: JSON.stringify(data).replaceAll('<', String.raw`\u003c`),
    code: inline(code),
  };
  return readFileSync(join(here, 'src/index.html'), 'utf8').replaceAll(
    /\/\* (style|data|code) \*\//g,
    (_, name) => parts[name],
  );
}
