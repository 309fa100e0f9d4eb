import { expect, onTestFinished, test, vi } from 'vitest';
import { seed } from '../../../../tests/support/seed.js';
import { IndexEntries } from '../../src/definitions/tables/index-entries.js';
import { PositionPage } from '../../src/definitions/tables/position-page.js';
import { seededRandom } from '../../src/index.js';

const characters = ['', '\0', 'a', 'b', '\x7f', '\xfe', '\xff', '\u0100', '\u01ff', '\ud83d', '😀', '\ufeff', '\uff00'];
/** The longer prefixes fill a page with a few positions, or with one. */
const prefixes = ['', '', 'common', 'x'.repeat(254), '€'.repeat(300), 'y'.repeat(9000)];
const END = '\uffff';

test(`positions keep their characters and their order while pages split and merge (seed ${seed})`, () => {
  const random = seededRandom(seed);
  const pick = <T>(list: readonly T[]): T => list[Math.floor(random() * list.length)]!;
  const some = () => (random() < 0.3 ? pick(prefixes) : '') + pick(characters) + pick(characters) + pick(characters);
  const [entries, model] = [new IndexEntries(), new Set<string>()];
  function expectRange(low: string, high: string): void {
    const expected = [...model].filter((position) => position >= low && position < high).toSorted();
    const isExpected = (found: string[]) =>
      found.length === expected.length && found.every((each, at) => each === expected[at]);
    expect(entries.count(low, high)).toBe(expected.length);
    expect(isExpected([...entries.range(low, high)])).toBe(true);
    expect(isExpected([...entries.range(low, high, true)].toReversed())).toBe(true);
  }
  function step(position: string, isAdded: boolean): void {
    if (isAdded) {
      entries.add(position);
      model.add(position);
    } else expect(entries.delete(position)).toBe(model.delete(position));
    if (random() < 0.002) expectRange(...([some(), some()].toSorted() as [string, string]));
  }
  for (const keptShare of [0.05, 0]) {
    for (let n = 0; n < 4000; n++) step(some(), random() < 0.8);
    expectRange('', END);
    for (const position of model) if (random() >= keptShare) step(position, false);
    expectRange('', END);
  }
});

test('no page keeps the space of a long position that has been deleted', () => {
  const entries = new IndexEntries();
  const positions = Array.from({ length: 5000 }, (_, n) => `position ${n}`);
  for (const position of positions) entries.add(position);
  for (let n = 0; n < 5000; n += 50) {
    const long = positions[n] + 'x'.repeat(100_000);
    entries.add(long);
    entries.delete(long);
  }
  const search = vi.spyOn(PositionPage.prototype, 'search');
  onTestFinished(() => search.mockRestore());
  for (const position of positions) entries.count(position, position);
  const pages = new Set(search.mock.contexts as PositionPage[]);
  expect(Math.max(...pages.values().map(({ capacity }) => capacity))).toBeLessThan(20_000);
});
