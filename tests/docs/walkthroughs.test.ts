import { posix } from 'node:path';
import { parseSync } from 'oxc-parser';
import { expect, it } from 'vitest';
import { read, repositoryFiles } from '../repo/files.js';
import { visit, type SyntaxNode } from '../repo/sources.js';

/** The names that a file declares. A member of a class or an interface is listed as `Owner.member`. */
function declaredIn(path: string): string[] {
  if (path.endsWith('.proto')) return read(path).match(/(?<=^message )\w+/gm) ?? [];
  const names: string[] = [];
  visit(parseSync(path, read(path)).program as unknown as SyntaxNode, (node) => {
    const { id, body } = node as {
      id?: { name?: string };
      body?: { body?: { key?: { type: string; name: string } }[] };
    };
    if (id?.name === undefined) return;
    names.push(id.name);
    for (const { key } of body?.body ?? [])
      if (key) names.push(`${id.name}.${key.type === 'PrivateIdentifier' ? '#' : ''}${key.name}`);
  });
  return names;
}

const core = 'packages/core/src/consensus';

it.each([`${core}/README.md`, 'docs/internals/write-path.md', 'docs/internals/adding-an-operation.md'])(
  '%s names code that exists in the linked file',
  (page) => {
    const text = read(page).replaceAll(/\s+/g, ' ');
    // Matches: `a`, `b` and `c` in [label](path)
    const mentions = [...text.matchAll(/((?:`[\w.#]+`(?:, | and )?)+) in \[([^\]]+)\]\(([^)]+)\)/g)];
    // A link in any other form would escape the check.
    expect(mentions.map(([, , , link]) => link)).toEqual(
      text.match(/(?<=\]\()([^)]+\/src\/[^)]+\.ts|[\w-]+\.ts|[^)]+\.proto)(?=\))/g),
    );
    const problems = mentions.flatMap(([, list = '', label = '', link = '']) => {
      const path = posix.join(posix.dirname(page), link);
      if (label.startsWith('`') && !`/${path}`.endsWith(`/${label.slice(1, -1)}`)) return [`${label} links to ${path}`];
      const declared = declaredIn(path);
      const names = [...list.matchAll(/`(.+?)`/g)].map(([, name = '']) => name);
      return names.filter((name) => !declared.includes(name)).map((name) => `${path} does not declare ${name}`);
    });
    expect(problems).toEqual([]);
  },
);

it("the core's README lists every extension under its folder", () => {
  const files = repositoryFiles().filter((path) => path.startsWith(`${core}/extensions/`));
  const listed = read(`${core}/README.md`)
    .matchAll(/^### `(\w+)`([^#]+)/gm)
    .flatMap(([, folder, section = '']) =>
      section.match(/(?<=^\| `)[\w-]+\.ts/gm)!.map((name) => `${core}/extensions/${folder}/${name}`),
    );
  expect([...listed].toSorted()).toEqual(files.toSorted());
});
