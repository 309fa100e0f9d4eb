import { read, repositoryFiles } from '../repo/files.js';

/** A fenced block of a Markdown file. */
export interface Block {
  readonly path: string;
  /** Line number of the opening fence, starting at 1. */
  readonly line: number;
  readonly language: string;
  /** The file name that follows the language on the opening fence. A further `run` marks a complete program. */
  readonly file: string | undefined;
  readonly runs: boolean;
  readonly text: string;
}

/** The English READMEs and docs pages. Translations contain the same code. */
export const manual: readonly string[] = repositoryFiles().filter((path) =>
  /^(README|(docs|release-notes)\/[^.]+|proto\/README|(packages|apps|examples)\/[^/]+\/README)\.md$/.test(path),
);

export function blocksOf(path: string, text: string = read(path)): Block[] {
  return [...text.matchAll(/^( *)```(\w*) ?(.*)\n([^]*?)^\1```$/gm)].map((match) => ({
    path,
    line: text.slice(0, match.index).split('\n').length,
    language: match[2] ?? '',
    file: match[3]?.split(' ')[0] || undefined,
    runs: match[3]?.endsWith(' run') === true,
    text: match[4] ?? '',
  }));
}

/** Returns the code blocks in the doc comments of all source files that have an `@example`. */
export function docCommentExamples(): Block[] {
  return repositoryFiles()
    .filter((path) => /^(packages\/[^/]+|proto)\/src\/.*\.ts$/.test(path))
    .flatMap((path) => {
      const source = read(path);
      if (!source.includes('* @example')) return [];
      const text = source.replaceAll(/^ *\* ?/gm, '');
      if (/@example.*\n(?!```ts\n)/.test(text)) throw new Error(`${path}: @example must be followed by a ts block`);
      return blocksOf(path, text).filter(({ language }) => language === 'ts');
    });
}

/** Returns the text under a heading, including its subheadings. */
export function sectionOf(path: string, heading: string): string {
  const [, section, ...more] = `\n${read(path)}`.split(`\n${heading}\n`);
  if (section === undefined || more.length > 0) throw new Error(`${path} has no heading "${heading}", or several`);
  const level = heading.indexOf(' ');
  const [own = ''] = section.split(new RegExp(`^#{1,${level}} `, 'm'));
  return own;
}

/** Returns the code-formatted name in the first column of every table in a section. */
export function namesInTables(path: string, heading: string): string[] {
  return [...sectionOf(path, heading).matchAll(/^\| `([^`]+)`/gm)].map(([, name]) => name ?? '');
}
