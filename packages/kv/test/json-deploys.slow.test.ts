import { seededRandom } from '@raft/core';
import { type } from 'arktype';
import * as v from 'valibot';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { seed } from '../../../tests/support/seed.js';
import { isExhaustive, isLong } from '../../../tests/support/tier.js';
import { clientOfSharedNode } from './support/shared-node.js';

const kv = await clientOfSharedNode();

// oxlint-disable-next-line typescript/no-explicit-any -- The cases have schemas of different types.
type Untyped = any;
/** A field that only one release knows is optional or has a default. An `id` is not unique, and updates change it. */
type Shape = Record<string, Field>;
type Field = { releases: number[] } & ({ kind: 'optional' | 'default' } | { kind: 'object' | 'array'; shape: Shape });
type Doc = Record<string, Untyped>;

const known = (shape: Shape, release: number) =>
  Object.entries(shape).filter(([, field]) => field.releases.includes(release));

function build(
  shape: Shape,
  release: number,
  of: Record<Field['kind'] | 'root', (inner: Untyped) => Untyped>,
): Untyped {
  const fields = known(shape, release).map(([name, field]) => [
    name,
    of[field.kind]('shape' in field && build(field.shape, release, of)),
  ]);
  return of.root(Object.fromEntries(fields));
}

const libraries: Record<string, (shape: Shape, release: number) => Untyped> = {
  zod: (shape, release) =>
    build(shape, release, {
      root: (fields) => z.object({ ...fields, id: z.number() }),
      optional: () => z.number().optional(),
      default: () => z.number().default(0),
      object: (inner) => inner,
      array: (inner) => z.array(inner),
    }),
  'asynchronous zod': (shape, release) => libraries['zod']!(shape, release).refine(async () => true),
  valibot: (shape, release) =>
    build(shape, release, {
      root: (fields) => v.object({ ...fields, id: v.number() }),
      optional: () => v.optional(v.number()),
      default: () => v.optional(v.number(), 0),
      object: (inner) => inner,
      array: (inner) => v.array(inner),
    }),
  arktype: (shape, release) =>
    build(shape, release, {
      root: (fields) => type.raw({ ...fields, id: 'number', '+': 'delete' }),
      optional: () => 'number?',
      default: () => 'number = 0',
      object: (inner) => inner,
      array: (inner) => inner.array(),
    }),
};

/** What a release reads. */
function view(doc: Doc, shape: Shape, release: number): Doc {
  const fields = known(shape, release).map(([name, field]) => {
    if (field.kind === 'object') return [name, view(doc[name], field.shape, release)];
    if (field.kind === 'array') return [name, doc[name].map((each: Doc) => view(each, field.shape, release))];
    return [name, doc[name] ?? (field.kind === 'default' ? 0 : undefined)];
  });
  return { id: doc['id'], ...Object.fromEntries(fields.filter(([, value]) => value !== undefined)) };
}

function hasHiddenInArray(value: Untyped, field: Field, release: number, isInArray = false): boolean {
  if (!field.releases.includes(release)) return isInArray && value !== undefined;
  if (!('shape' in field)) return false;
  const hasHidden = (doc: Doc) =>
    Object.entries(field.shape).some(([name, inner]) =>
      hasHiddenInArray(doc[name], inner, release, isInArray || field.kind === 'array'),
    );
  return [value].flat().some(hasHidden);
}

function generator(random: () => number) {
  const below = (count: number) => Math.floor(random() * count);
  const pick = <Item>(items: readonly Item[]) => items[below(items.length)]!;

  function shapeOf(depth: number): Shape {
    const field = (): Field =>
      depth > 0 && below(2) === 0
        ? { kind: pick(['object', 'array', 'array']), shape: shapeOf(depth - 1), releases: [0, 1] }
        : { kind: pick(['optional', 'default']), releases: pick([[0], [1], [0, 1]]) };
    return { a: field(), b: field(), c: field() };
  }

  function docOf(shape: Shape, release: number): Doc {
    const fields = known(shape, release).map(([name, field]) => {
      if (field.kind === 'object') return [name, docOf(field.shape, release)];
      if (field.kind === 'array') return [name, Array.from({ length: below(4) }, () => docOf(field.shape, release))];
      return [name, field.kind === 'optional' && below(3) === 0 ? undefined : 1 + below(3)];
    });
    return { id: below(3), ...Object.fromEntries(fields) };
  }

  /**
   * Returns an edit that applies to the model and to a release's view of it. `put` replaces one property. An edit that
   * `replaces` may put a new object in the place of an old one.
   */
  function editOf(doc: Doc, shape: Shape, release: number, replaces: boolean): (doc: Doc, put: Put) => Doc {
    const [name, field] = pick<[string, Field | undefined]>([['id', undefined], ...known(shape, release)]);
    if (field === undefined || !('shape' in field)) {
      const value = pick([field?.kind === 'optional' ? undefined : 0, 1, 2]);
      return (old, put) => put(old, name, value);
    }
    const text = JSON.stringify(docOf(field.shape, release));
    const fresh = (): Doc => JSON.parse(text);
    const innerOf = (child: Doc) =>
      replaces && below(2) === 0 ? fresh : editOf(child, field.shape, release, replaces);
    if (field.kind === 'object') {
      const inner = innerOf(doc[name]);
      return (old, put) => put(old, name, inner(old[name], put));
    }
    const at = below(doc[name].length);
    const inner = doc[name].length > 0 ? innerOf(doc[name][at]) : fresh;
    const rearrange = pick<(all: Doc[]) => Doc[]>([
      (all) => all,
      (all) => all.toReversed(),
      (all) => all.slice(1),
      (all) => all.toSpliced(at, 0, fresh()),
    ]);
    return (old, put) => put(old, name, rearrange(old[name].toSpliced(at, 1, inner(old[name][at], put))));
  }

  return { below, pick, shapeOf, docOf, editOf };
}

type Put = (doc: Doc, name: string, value: unknown) => Doc;
const spread: Put = (doc, name, value) => ({ ...doc, [name]: value });
const styles: Put[] = [
  spread,
  (doc, name, value) => Object.assign(doc, { [name]: value }),
  (doc, name, value) => structuredClone({ ...doc, [name]: value }),
  (doc, name, value) => Object.fromEntries([...Object.entries(doc), [name, value]]),
];

it.each(Object.keys(libraries))(
  `two releases with random %s schemas neither move nor lose each other's fields (seed ${seed})`,
  async (name) => {
    const { below, pick, shapeOf, docOf, editOf } = generator(seededRandom(seed));
    for (let program = 0; program < (isExhaustive ? 300 : isLong ? 100 : 15); program++) {
      const shape = shapeOf(2);
      const schemas = [0, 1].map((release) => libraries[name]!(shape, release));
      const stores = schemas.map((schema) => kv.json<Doc>('', { schema }));
      let model: Doc = {};
      for (let step = 0; step < 20; step++) {
        const release = below(2);
        const store = stores[release]!;
        const style = step === 0 ? 'set' : pick(['set', 'replace', 'parse', ...styles, ...styles] as const);
        if (style === 'set') await store.set('k', (model = docOf(shape, release)));
        else {
          const edit = editOf(model, shape, release, style === 'replace');
          const expected = edit(model, spread);
          const change = async (old: Doc | undefined): Promise<Doc> => {
            const edited = edit(old!, typeof style === 'string' ? spread : style);
            if (style !== 'parse') return edited;
            // arktype refuses an optional field that is undefined.
            const json: unknown = JSON.parse(JSON.stringify(edited));
            return (await schemas[release]['~standard'].validate(json)).value;
          };
          const outcome = await store.update('k', change).catch((error: Error) => error);
          if (outcome instanceof Error) {
            expect(outcome.message).toContain('the update drops');
            // Spreading fails only if it also removes the last element with a field of the other release.
            const [column] = /(?<=drops ")\w+/.exec(outcome.message)!;
            if (typeof style !== 'string')
              expect(hasHiddenInArray(expected[column], shape[column]!, release)).toBe(false);
          } else {
            model = expected;
            expect(outcome.value).toEqual(view(model, shape, release));
          }
        }
        for (const [reader, each] of stores.entries())
          expect((await each.get('k'))?.value).toEqual(view(model, shape, reader));
      }
    }
  },
);
