// The cases for values that JSON lacks. The baseline stores each as a string in a JSON text, and creates it again.
import { range } from './inputs.mjs';
import { patient, together } from './measuring.mjs';

/** @typedef {{ valueOf: (at: number) => any, toText: (value: any) => string, parse: (text: string) => unknown }} Type */

const { Temporal } = /** @type {any} */ (globalThis);
const START = Date.UTC(2026, 0, 1);
const instantOf = (/** @type {number} */ at) => Temporal.Instant.fromEpochMilliseconds(START + 60_001 * at);

/** @type {Record<string, Type>} */
const types = {
  Date: { valueOf: (at) => new Date(START + at), toText: (date) => date.toJSON(), parse: (text) => new Date(text) },
  bigint: { valueOf: (at) => 2n ** 60n + BigInt(at), toText: String, parse: BigInt },
  Buffer: {
    valueOf: (at) => Buffer.alloc(32, at),
    toText: (buffer) => buffer.toString('base64'),
    parse: (text) => Buffer.from(text, 'base64'),
  },
  Instant: { valueOf: instantOf, toText: String, parse: (text) => Temporal.Instant.from(text) },
  PlainDate: {
    valueOf: (at) => new Temporal.PlainDate(2026, 1, 1).add({ days: at }),
    toText: String,
    parse: (text) => Temporal.PlainDate.from(text),
  },
  ZonedDateTime: {
    valueOf: (at) => instantOf(at).toZonedDateTimeISO('Europe/Berlin'),
    toText: String,
    parse: (text) => Temporal.ZonedDateTime.from(text),
  },
};

/** @type {(survey: import('./measuring.mjs').Survey, app: import('./interfaces.mjs').App) => Promise<void>} */
export async function typeCases(survey, app) {
  for (const [name, { parse, toText, valueOf }] of Object.entries(types)) {
    const rowsOf = (/** @type {number} */ size) => range(size, (at) => ({ n: at, value: valueOf(at) }));
    /** @param {ReturnType<typeof rowsOf>} rows */
    const encode = (rows) => JSON.stringify(rows.map(({ n, value }) => ({ n, value: toText(value) })));
    /** @type {(text: string) => ReturnType<typeof rowsOf>} */
    const decode = (text) => JSON.parse(text).map((/** @type {any} */ { n, value }) => ({ n, value: parse(value) }));
    /** @type {(job: string, call: (items: object[]) => unknown, baseline: (text: string) => unknown) => Promise<void>} */
    const measure = (job, call, baseline) =>
      survey.measure(`${job} N values of ${name}`, [5, 500], async (size) => {
        const items = rowsOf(size);
        const text = encode(items);
        await app.propose(['set', 'rows', 'k', { n: 0, items }], patient);
        return { ...together(size > 100 ? 1 : 32, () => call(items)), baseline: () => baseline(text) };
      });
    const rewrite = (/** @type {string} */ text) => encode(decode(text));
    let n = 0;
    await measure('set a row of', (items) => app.propose(['set', 'rows', 'k', { n: ++n, items }], patient), rewrite);
    await measure('get a row of', () => app.read(['get', 'rows', 'k'], patient), decode);
    await measure('update one field beside', () => app.propose(['update', 'rows', 'k'], patient), rewrite);
    // An index cannot hold bytes.
    if (name === 'Buffer') continue;
    await survey.measure(`insert N rows indexed by ${name}, then list and delete them`, [5, 500], (size) => {
      const rows = rowsOf(size);
      const commands = [
        ['setMany', 'typed', rows.map((row) => [`${row.n}`, row])],
        ['clear', 'typed', size],
      ];
      return {
        ours: () => Promise.all(commands.map((command) => app.propose(command, patient))),
        baseline: () => decode(encode(rows)),
      };
    });
  }
}
