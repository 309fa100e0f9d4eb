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

it('the README links to every page of the manual', () => {
  const pages = manual.filter((path) => path !== 'README.md');
  expect(pages.length).toBeGreaterThan(20);
  expect(pages.filter((path) => !prose('README.md').includes(`](${path})`))).toEqual([]);
});

it('every test file that the docs mention exists', () => {
  const files = repositoryFiles();
  const named = files
    .filter((path) => path.endsWith('.md'))
    .flatMap((path) =>
      [...prose(path).matchAll(/(?<![*\w./-])[\w/][\w./-]*\.test\.ts/g)].map(([name]) => ({ path, name })),
    );
  expect(named.length).toBeGreaterThan(10);
  // A package's README may name one of its own tests by file name, or any test by its path in the repository.
  const isThere = ({ path, name }: (typeof named)[number]): boolean => {
    const [folder = ''] = /^(packages|apps|examples)\/[^/]+\//.exec(path) ?? [];
    return files.includes(name) || files.some((file) => file.startsWith(folder) && `/${file}`.endsWith(`/${name}`));
  };
  expect(named.filter((each) => !isThere(each))).toEqual([]);
});

const translations = repositoryFiles().filter((path) => path.endsWith('.zh-CN.md'));

it.each(translations)('%s has the headings, commands, links and table rows of the English text', (translation) => {
  const outline = (path: string) => ({
    levels: headings(path).map((heading) => heading.replace(/ .*/, '')),
    // Comments are translated.
    code: blocksOf(path).map(({ language, text }) => language + text.replaceAll(/ *(#|\/\/) .*/g, '')),
    links: [...prose(path).matchAll(/\]\(([^()\s]+)\)/g)].map(([, link]) => link?.replace('.zh-CN', '')),
    rows: prose(path).match(/^\|/gm)?.length,
  });
  expect(outline(translation)).toEqual(outline(translation.replace('.zh-CN', '')));
});
