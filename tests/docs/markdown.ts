/** A flag with its placeholder, if any, such as `--listen HOST:PORT`. */
const flag = '--[a-z][a-z-]*(?: [A-Z][A-Z:]+\\b)?';
/** Sequences of flags, environment variables, JSON objects and quoted examples. */
const literals = new RegExp(`(${flag}(?: ${flag})*|\\bRAFT_[A-Z_]+|\\{".*\\}|"[^"\`]+")`);

export function code(text: string): string {
  return `\`${text}\``;
}

/** Converts plain help text to one line of Markdown, with its literals formatted as code. */
export function inline(text: string): string {
  return text
    .replaceAll(/\s+/g, ' ')
    .split(literals)
    .map((part, index) => (index % 2 === 1 ? code(part.replace(/^"(.*)"$/, '$1')) : escape(part)))
    .join('');
}

function escape(text: string): string {
  return text.replaceAll(/[\\`*_<[\]~]/g, '\\$&');
}

/** Returns a table without its empty columns, aligned as oxfmt aligns it. The cells are Markdown. */
export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const columns = header.flatMap((title, index) => {
    // A pipe ends a cell even inside a code span.
    const cells = rows.map((row) => (row[index] ?? '').replaceAll('|', '\\|'));
    if (cells.every((cell) => cell === '')) return [];
    const width = Math.max(title.length, ...cells.map((cell) => cell.length));
    return [[title, '-'.repeat(width), ...cells].map((cell) => cell.padEnd(width))];
  });
  const [firstColumn = []] = columns;
  return firstColumn.map((_, line) => `| ${columns.map((column) => column[line]).join(' | ')} |`).join('\n');
}
