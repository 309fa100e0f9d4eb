// What the benchmarks have measured, as tables in Markdown and as a picture.

export function median(values) {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length >> 1;
  return sorted.length % 2 === 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
}

const whole = (value) => Math.round(value).toLocaleString('en');
const precise = (value) => String(Number(value.toPrecision(2)));

function spread(values, show) {
  const [least, most] = [Math.min(...values), Math.max(...values)].map(show);
  return `${show(median(values))}${least === most ? '' : ` (${least}–${most})`}`;
}

/** A row for each thing that was measured, and a column for each commit. */
export function targetTable(results) {
  const names = [...new Set(results.map(({ name }) => name))];
  const show = (value) => (value >= 100 ? whole(value) : precise(value));
  const figures = (name, what) =>
    results.filter((one) => one.name === name && one.what === what).map((one) => one.figure);
  const head = ['what', 'target', ...names];
  const rows = [...new Map(results.map(({ what, target }) => [what, target]))].map(([what, target]) => [
    what,
    target,
    ...names.map((name) => spread(figures(name, what), show)),
  ]);
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

/** The rates that this project aims at, as multiples of etcd's, by the number of callers. */
const targets = {
  writes: { 1: 3, 16: 6, 64: 12, 256: 12, 1000: 12 },
  reads: { 1: 4, 16: 12, 64: 15, 256: 18, 1000: 20 },
};

/** Rows of one operation: rate, latency and CPU time of each cluster, and the first one's rate over each other's. */
export function table({ results, names, callers, operation }) {
  const of = (name, count, key) =>
    results
      .filter((one) => one.name === name && one.operation === operation && one.callers === count)
      .map((one) => one[key]);
  const row = (title, cell) => `| ${[title, ...callers.map(cell)].join(' | ')} |`;
  const [first, ...others] = names;
  const ratios = (other, count) =>
    of(first, count, 'perSecond').map((rate, at) => rate / of(other, count, 'perSecond')[at]);
  return [
    row(`${operation}, callers`, String),
    `|${' --- |'.repeat(callers.length + 1)}`,
    ...names.map((name) => row(`${name}: ${operation}/s`, (count) => spread(of(name, count, 'perSecond'), whole))),
    ...others.map((other) => row(`${first} / ${other}`, (count) => spread(ratios(other, count), precise))),
    ...(others.includes('etcd') ? [row('target / etcd', (count) => targets[operation][count] ?? '')] : []),
    ...names.map((name) =>
      row(`${name}: p50 · p99 ms`, (count) =>
        ['p50Ms', 'p99Ms'].map((key) => precise(median(of(name, count, key)))).join(' · '),
      ),
    ),
    ...names.map((name) =>
      row(`${name}: CPU time of the servers · the load with its start, µs each`, (count) =>
        ['cpuUs', 'loadCpuUs'].map((key) => precise(median(of(name, count, key)))).join(' · '),
      ),
    ),
  ].join('\n');
}

const colours = ['#1f6feb', '#d1242f', '#8250df', '#1a7f37', '#9a6700'];
const panel = { width: 380, height: 230, left: 72, top: 46 };

/** For each operation the rate and the median latency against the number of callers, both axes logarithmic. */
export function chart({ results, names, callers, operations }) {
  const kinds = [
    ['perSecond', (operation) => `${operation}/s`],
    ['p50Ms', (operation) => `median latency of ${operation}, ms`],
  ];
  const panels = operations.flatMap((operation, line) =>
    kinds.map(([key, title], column) => {
      const lines = names.map((name) =>
        callers.map((count) =>
          median(
            results
              .filter((one) => one.name === name && one.operation === operation && one.callers === count)
              .map((one) => one[key]),
          ),
        ),
      );
      const place = `translate(${column * (panel.width + 90)} ${line * (panel.height + 70)})`;
      return `<g transform="${place}">${drawPanel(title(operation), callers, lines)}</g>`;
    }),
  );
  const [width, height] = [2 * (panel.width + 90) + 10, operations.length * (panel.height + 70) + 30];
  const legend = names.map(
    (name, at) =>
      `<text x="${panel.left + at * 140}" y="${height - 12}" fill="${colours[at]}">● ${escape(name)}</text>`,
  );
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" font-family="system-ui, sans-serif" font-size="13">
<rect width="100%" height="100%" fill="white"/>
${[...panels, ...legend].join('\n')}
</svg>
`;
}

function drawPanel(title, callers, lines) {
  const { width, height, left, top } = panel;
  const all = lines.flat().filter((value) => value > 0);
  const [low, high] = [Math.floor(Math.log10(Math.min(...all))), Math.ceil(Math.log10(Math.max(...all)))];
  const last = Math.log10(callers.at(-1)) - Math.log10(callers[0]) || 1;
  const x = (count) => left + ((Math.log10(count) - Math.log10(callers[0])) / last) * width;
  const y = (value) => top + height - ((Math.log10(Math.max(value, 10 ** low)) - low) / (high - low || 1)) * height;
  const decades = Array.from({ length: high - low + 1 }, (_, at) => 10 ** (low + at));
  return [
    `<text x="${left}" y="${top - 16}" font-weight="600">${escape(title)}</text>`,
    ...decades.map(
      (value) =>
        `<path d="M${left} ${y(value)}h${width}" stroke="#ddd"/><text x="${left - 8}" y="${y(value) + 4}" text-anchor="end">${value.toLocaleString('en')}</text>`,
    ),
    `<text x="${left + width}" y="${top + height + 34}" text-anchor="end">callers</text>`,
    ...callers.map((count) => `<text x="${x(count)}" y="${top + height + 18}" text-anchor="middle">${count}</text>`),
    ...lines.map((line, at) => {
      const points = line.map((value, each) => `${x(callers[each]).toFixed(1)},${y(value).toFixed(1)}`);
      return `<polyline points="${points.join(' ')}" fill="none" stroke="${colours[at]}" stroke-width="2"/>`;
    }),
  ].join('');
}

const escape = (text) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
