import { posix } from 'node:path';
import { expect, it } from 'vitest';
import { read, repositoryFiles } from '../repo/files.js';
import { blocksOf, manual } from './documents.js';

const prose = (path: string): string => read(path).replaceAll(/^```.*?^```/gms, '');

const headings = (path: string): string[] => [...prose(path).matchAll(/^#+ .*/gm)].map(([line]) => line);

/** Derives a heading's anchor the way GitHub does. */
function anchorOf(heading: string): string {
  const text = heading.replace(/^#+ /, '').replaceAll(/\]\([^)]*\)/g, '');
  return text
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

it('every link to a file or a folder resolves', () => {
  const files = repositoryFiles();
  const links = files
    .filter((path) => path.endsWith('.md'))
    .flatMap((path) =>
      [
        ...prose(path)
          .replaceAll(/`[^`\n]*`/g, '')
          .matchAll(/\]\(([^()\s]+)\)|^\[[^\]]+\]:\s+(\S+)$/gm),
      ]
        .map(([, inline, reference = '']) => inline ?? reference)
        .filter((link) => !/^(\w+:|#)/.test(link))
        .map((link) => ({ path, target: posix.resolve('/', posix.dirname(path), link.replace(/#.*/, '')) })),
    );
  expect(links.length).toBeGreaterThan(100);
  const known = new Set(['/']);
  for (const file of files) for (let path = `/${file}`; !known.has(path); path = posix.dirname(path)) known.add(path);
  expect(links.filter(({ target }) => !known.has(target))).toEqual([]);
});

it('every link to a heading resolves', () => {
  const documents = repositoryFiles().filter((path) => path.endsWith('.md'));
  const anchors = new Map(documents.map((path) => [path, new Set(headings(path).map(anchorOf))]));
  const links = documents.flatMap((path) =>
    [...prose(path).matchAll(/\]\(([^()\s#]*)#([^()\s]+)\)/g)]
      .filter(([, file = '']) => !/^\w+:/.test(file))
      .map(([link, file = '', anchor = '']) => ({
        path,
        link,
        anchor,
        target: file === '' ? path : posix.join(posix.dirname(path), file),
      })),
  );
  expect(links.length).toBeGreaterThan(10);
  expect(
    links.filter(({ target, anchor }) => !anchors.get(target)?.has(anchor)).map(({ path, link }) => `${path}: ${link}`),
  ).toEqual([]);
});

it('the index links to every page of the manual', () => {
  // The examples have their own index.
  const pages = manual.filter((path) => !/^(README|docs\/README|examples\/)/.test(path));
  expect(pages.length).toBeGreaterThan(20);
  const index = prose('docs/README.md');
  expect(pages.filter((path) => !index.includes(`](${posix.relative('docs', path)})`))).toEqual([]);
});

it('every page links back to the section of the index that lists it', () => {
  const sections = prose('docs/README.md').split(/^(?=## )/m);
  const lost = manual
    .filter((path) => /^docs\/\w+\//.test(path))
    .filter((path) => {
      const [heading = ''] = sections.find((text) => text.includes(`](${path.slice('docs/'.length)})`))!.split('\n');
      return !read(path).includes(`](../README.md#${anchorOf(heading)})`);
    });
  expect(lost).toEqual([]);
});

it('every page that a message, a comment or an alert rule names exists', () => {
  const files = repositoryFiles();
  const named = files
    .filter((path) => /^(apps|bench|examples|packages|scripts)\//.test(path))
    .flatMap((path) => read(path).match(/\b(?:docs|release-notes)\/[\w/-]+\.md/g) ?? []);
  expect(named.length).toBeGreaterThan(10);
  expect(named.filter((page) => !files.includes(page))).toEqual([]);
});

it('every test file that the docs mention exists', () => {
  const files = repositoryFiles();
  const named = files
    .filter((path) => path.endsWith('.md'))
    .flatMap((path) =>
      [...prose(path).matchAll(/(?<![*\w./-])[\w/][\w./-]*\.test\.ts/g)].map(([name]) => ({ path, name })),
    );
  expect(named.length).toBeGreaterThan(0);
  // A package's README may name one of its own tests by file name, or any test by its path in the repository.
  const isThere = ({ path, name }: (typeof named)[number]): boolean => {
    const [folder = ''] = /^(packages|apps|examples)\/[^/]+\//.exec(path) ?? [];
    return files.includes(name) || files.some((file) => file.startsWith(folder) && `/${file}`.endsWith(`/${name}`));
  };
  expect(named.filter((each) => !isThere(each))).toEqual([]);
});

it('only the page about installing imports the name of the install from Git', () => {
  const pages = repositoryFiles().filter((path) => path.endsWith('.md') && path !== 'docs/library/installing.md');
  expect(pages).toContain('docs/coordination/locks.md');
  expect(pages.filter((path) => /\b(from|import|require)[ (]+['"`]raft-for-typescript/.test(read(path)))).toEqual([]);
});

const translations = repositoryFiles().filter((path) => path.endsWith('.zh-CN.md'));

// Only the code of the English pages is compiled and run.
it.each(translations)('%s has the same code as the English page', (translation) => {
  // Comments are translated.
  const code = (path: string) => blocksOf(path).map(({ text }) => text.replaceAll(/ *(#|\/\/) .*/g, ''));
  expect(code(translation)).toEqual(code(translation.replace('.zh-CN', '')));
});
