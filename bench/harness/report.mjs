// Statistics and Markdown output.
import { availableParallelism, cpus, release, type } from 'node:os';

/** @typedef {Record<string, string | number | undefined>} Row */

/**
 * @typedef {object} Report
 * @property {Row[]} results The measurements, which `--json` prints.
 * @property {Row[][]} [tables] Summaries to print in Markdown instead of the measurements.
 * @property {string[]} [notes] Conditions that a reader needs to interpret the figures.
 * @property {string[]} [failures] The expectations that the run did not meet. Any failure sets exit code 1.
 */

/** @param {number[]} values */
export function median(values) {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length >> 1;
  return sorted.length % 2 === 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
}

/** @param {number[]} values */
export const sum = (values) => values.reduce((total, value) => total + value, 0);

/**
 * Rounds to an integer from 100 on, and to three significant digits below that.
 * @param {number} value
 */
const formatNumber = (value) =>
  value >= 100 ? Math.round(value).toLocaleString('en') : String(Number(value.toPrecision(3)));

/**
 * Formats the median, followed by the range if the values differ.
 * @param {number[]} values
 */
export function medianAndRange(values) {
  const [min, max] = [Math.min(...values), Math.max(...values)].map(formatNumber);
  return formatNumber(median(values)) + (min === max ? '' : ` (${min}–${max})`);
}

/**
 * Returns the messages whose condition is true.
 * @param {Record<string, boolean>} conditions
 */
export const failuresOf = (conditions) => Object.keys(conditions).filter((message) => conditions[message]);

/**
 * Formats each table with a column per field. A single row is transposed, with a line per field.
 * @param {Report} report
 */
export function formatReport({ results, tables }) {
  if (tables !== undefined) return tables.map(formatTable).join('\n\n');
  if (results.length > 1) return formatTable(results);
  return formatTable(Object.entries(results[0]).map(([figure, value]) => ({ figure, value })));
}

/** @param {Row[]} rows */
function formatTable(rows) {
  const columns = [...new Set(rows.flatMap(Object.keys))];
  const body = rows.map((row) =>
    columns.map((column) => row[column] ?? '').map((cell) => (typeof cell === 'number' ? formatNumber(cell) : cell)),
  );
  const widths = columns.map((column, index) => Math.max(3, column.length, ...body.map((row) => row[index].length)));
  return [columns, widths.map((width) => '-'.repeat(width)), ...body]
    .map((cells) => `| ${cells.map((cell, index) => cell.padEnd(widths[index])).join(' | ')} |`)
    .join('\n');
}

export const describeMachine = () =>
  `${availableParallelism()} × ${cpus()[0]?.model.trim()}, ${type()} ${release()}, Node.js ${process.version}`;
