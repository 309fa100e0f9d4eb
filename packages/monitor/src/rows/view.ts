import { shellWord } from '@raft/core/internal';
import type { TableInfo } from '@raft/core/internal';
import { html } from './html.js';
import type { Markup } from './html.js';
import type { Listing } from './listing.js';
import { formatKey, urlOf } from './search.js';
import type { Search } from './search.js';

/** What the page has found out so far. After an error, it still shows the rest. */
export interface View {
  search: Search;
  tables: readonly TableInfo[];
  clientFlags?: readonly string[] | undefined;
  listing?: Listing | undefined;
  error?: string;
  needsSignIn?: boolean;
}

/** Rows with more distinct fields than this are shown as JSON in one column. */
const MAX_COLUMNS = 20;
/** A list shortens longer values. The page of a single row shows them in full. */
const MAX_CELL_LENGTH = 120;

// These are the dashboard's colors.
const style = html`<style>
  :root {
    color-scheme: light dark;
    --faint: light-dark(#5d636b, #a3a8b0);
    --line: light-dark(#d9d5ca, #343a44);
    font:
      1rem/1.5 system-ui,
      sans-serif;
    color: light-dark(#1d2126, #e9e6df);
    background: light-dark(#fcfbf8, #15181d);
  }
  body {
    margin: 1.5rem clamp(1rem, 4vw, 2rem);
    overflow-wrap: anywhere;
  }
  h1 {
    font-size: 1.3rem;
  }
  a {
    color: light-dark(#0b5c92, #6fbdf0);
  }
  a[aria-current] {
    color: inherit;
    font-weight: 700;
    text-decoration: none;
  }
  small,
  label,
  thead,
  footer {
    color: var(--faint);
    font-size: 0.8125rem;
  }
  nav,
  search {
    display: flex;
    flex-wrap: wrap;
    gap: 0.5rem 2rem;
    margin: 1rem 0;
  }
  label,
  input,
  select {
    display: inline-block;
    max-width: 100%;
  }
  [role='region'] {
    overflow-x: auto;
  }
  table {
    width: max-content;
    border-collapse: collapse;
  }
  th,
  td {
    padding: 0.3rem 1.5rem 0.3rem 0;
    border-bottom: 1px solid var(--line);
    text-align: left;
    vertical-align: top;
  }
  tbody,
  pre,
  code {
    font:
      0.8125rem/1.5 ui-monospace,
      Menlo,
      Consolas,
      monospace;
  }
  th,
  td,
  pre {
    white-space: pre-wrap;
  }
  th,
  td {
    max-width: 32rem;
  }
  [role='alert'] {
    padding: 0.5rem 1rem;
    background: light-dark(#fbeee4, #2e211b);
  }
  footer {
    margin-top: 2rem;
  }
</style>`;

export function renderPage({ search, tables, clientFlags, listing, error, needsSignIn }: View): string {
  const table = tables.find(({ name }) => name === search.table);
  return html`<!doctype html>
    <html lang="en">
      <meta charset="utf-8" />
      <meta name="viewport" content="width=device-width" />
      <link rel="icon" href="data:," />
      <title>${table?.name ?? 'Rows'}</title>
      ${style}
      <header>
        <a href="./">Dashboard</a>
        <h1>Rows</h1>
        <nav aria-label="Tables">${tables.map((each) => tableLink(each, each === table))}</nav>
      </header>
      <main>
        ${table && forms(table, search)} ${error !== undefined && html`<p role="alert">${error}</p>`}
        ${needsSignIn === true && html`<p><a href="">Sign in</a>, and enter the token as the password, with any user name.</p>`}
        ${listing && (search.key === undefined ? [rowList(listing, search), pageLinks(listing, search)] : singleRow(listing))}
      </main>
      ${table && footer(table, clientFlags)}
    </html>`.source;
}

function footer({ name }: TableInfo, flags: View['clientFlags']): Markup {
  const words = [
    'raft-client',
    'rows',
    name,
    ...(flags === undefined ? ['--backup', 'FILE'] : ['--all']),
    '--csv',
    ...(flags ?? []),
  ];
  const command = html`<code>${words.map((word) => shellWord(word)).join(' ')}</code>`;
  if (flags === undefined) return html`<footer>To export this table, save a backup, and run ${command}</footer>`;
  return html`<footer>
    To export this table, run ${command}<br />
    If the node requires a token, set <code>RAFT_TOKEN</code>.
    ${flags.includes('--tls') && html`With a private CA, add <code>--tls-ca</code>, and if the node requires a client certificate, <code>--tls-cert</code> and <code>--tls-key</code>.`}
  </footer>`;
}

function tableLink({ name, rows, isUnknown }: TableInfo, isCurrent: boolean): Markup {
  const current = isCurrent && html`aria-current="page"`;
  const link = html`<a href="${urlOf({ table: name })}" ${current}>${name}</a>`;
  const count = `${rows?.toLocaleString('en') ?? ''}${isUnknown === true ? ' (not in the definition)' : ''}`;
  return html`<span>${link} <small>${count}</small></span>`;
}

function forms({ name, indexes }: TableInfo, { key, from, index, match }: Search): Markup {
  const form = (fields: Markup, action: string): Markup =>
    html`<form><input type="hidden" name="table" value="${name}" />${fields} <button>${action}</button></form>`;
  const options = indexes.map((each) => html`<option ${each === index && 'selected'}>${each}</option>`);
  const indexFields = html`<label for="index">Index</label>
    <select id="index" name="index">
      ${options}
    </select>
    <label>Match <input name="match" value="${match}" placeholder='paris or ["paris", 30]' /></label>`;
  return html`<search>
    ${form(html`<label>Key <input name="key" value="${key}" required /></label>`, 'Show')}
    ${form(html`<label>From key <input name="from" value="${from}" /></label>`, 'List')}
    ${indexes.length > 0 && form(indexFields, 'Search')}
  </search>`;
}

function singleRow({ items: [item] }: Listing): Markup | undefined {
  const types = Object.entries(typesOf(item)).map(([pointer, type]) => html`<small>${pointer}: ${type}</small><br />`);
  return (
    item &&
    html`<pre>${JSON.stringify(item.row, undefined, 2)}</pre>
      ${types}`
  );
}

/** The types of the values that JSON shows as strings or arrays, by JSON Pointer. */
const typesOf = (item: object | undefined): Readonly<Record<string, string>> =>
  (item as { $types?: Record<string, string> } | undefined)?.$types ?? {};

function rowList({ items }: Listing, search: Search): Markup {
  const hint = search.match !== undefined && ' A search matches the exact value of the index, including its case.';
  if (items.length === 0) return html`<p>No rows.${hint}</p>`;
  const columns = columnsOf(items.map(({ row }) => row));
  const lines = items.map((item) => {
    const { key, row } = item;
    const link = html`<a href="${urlOf({ table: search.table, key: formatKey(key) })}">${formatKey(key)}</a>`;
    const fields = new Map(columns && Object.entries(row as object));
    const values = columns?.map((name) => fields.get(name) as unknown) ?? [row];
    const pointers = columns?.map((name) => `/row/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`) ?? ['/row'];
    const labels = pointers
      .map((pointer) => typesOf(item)[pointer])
      .map((type) => type && html` <small>${type}</small>`);
    return html`<tr>
      <th scope="row">${link}</th>
      ${values.map((value, at) => html`<td>${shorten(JSON.stringify(value) ?? '')}${labels[at]}</td>`)}
    </tr>`;
  });
  return html`<div role="region" aria-label="Rows" tabindex="0">
    <table>
      <thead>
        <tr>
          ${['key', ...(columns ?? ['row'])].map((name) => html`<th scope="col">${formatKey(name)}</th>`)}
        </tr>
      </thead>
      <tbody>
        ${lines}
      </tbody>
    </table>
  </div>`;
}

function pageLinks({ previous, next }: Listing, { after, before, ...search }: Search): Markup {
  const isFirst = after === undefined && (before === undefined || (previous === undefined && next !== undefined));
  return html`<nav aria-label="Pages">
    ${!isFirst && html`<a href="${urlOf(search)}">First page</a>`}
    ${previous !== undefined && html`<a href="${urlOf({ ...search, before: previous })}" rel="prev">Previous page</a>`}
    ${next !== undefined && html`<a href="${urlOf({ ...search, after: next })}" rel="next">Next page</a>`}
  </nav>`;
}

/** Returns undefined if the rows do not fit in columns. */
function columnsOf(rows: readonly unknown[]): string[] | undefined {
  if (rows.some((row) => typeof row !== 'object' || row === null || Array.isArray(row))) return undefined;
  const names = new Set(rows.flatMap((row) => Object.keys(row as object)));
  return names.size > MAX_COLUMNS ? undefined : [...names];
}

function shorten(text: string): string {
  return text.length <= MAX_CELL_LENGTH ? text : `${text.slice(0, MAX_CELL_LENGTH).replace(/\p{Cs}$/u, '')}…`;
}
