// Decides who needs each export. In an entry point, a comment such as `// For applications.` sets the audience of the
// exports below it. Exports above the first such comment get the audience of their module.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseSync } from 'oxc-parser';

export const applications = 'For applications';
const drivers = 'For custom drivers of the Raft core';
const components = 'For storage backends and transports';

/** In the order of the API reference. */
export const audiences = [
  applications,
  'For metrics and traces',
  'For custom servers',
  components,
  drivers,
  'For test tools',
];

/** @param {string} module */
function audienceOfModule(module) {
  if (module === '@raft/core/consensus') return drivers;
  return /^@raft\/(net|proto|storage-common)$/.test(module) ? components : applications;
}

/**
 * @param {string} module The name to import.
 * @param {string} path The source file.
 * @returns {{ name: string, isType: boolean, audience: string }[]}
 */
export function exportsOf(module, path) {
  const parsed = parseSync(path, readFileSync(path, 'utf8'));
  const headings = parsed.comments
    .map(({ start, value }) => ({ start, title: value.trim().replace(/\.$/, '') }))
    .filter(({ title }) => audiences.includes(title));
  return parsed.module.staticExports
    .flatMap(({ entries }) => entries)
    .flatMap(({ start, exportName: { name }, moduleRequest, isType }) => {
      if (name === null && moduleRequest !== null)
        return exportsOf(module, join(dirname(path), moduleRequest.value.replace(/\.js$/, '.ts')));
      const audience = headings.findLast((heading) => heading.start < start)?.title ?? audienceOfModule(module);
      return { name: name ?? 'default', isType, audience };
    });
}
