import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { isLong } from '../../../../tests/support/tier.js';
import { collect } from '../support/machine.js';
import { type Command, type Compare, Model, type Operation } from './model.js';
import { readable, Store } from './store.js';

/** Ids, revisions and versions are picked from the model's state, so that conditions often hold. */
type Of<T> = fc.Arbitrary<(model: Model) => T>;

const key = fc.constantFrom('a', 'ab', 'a\xff', 'b', 'b\0');
const value = fc.constantFrom('', 'x', '1', '-7', String(Number.MAX_SAFE_INTEGER));
const lock = fc.constantFrom('a', 'ab');
const ttlMs = fc.constantFrom(1, 5000, 2 ** 40);
/** Usually 0, and otherwise makes an index stale. */
const error = fc.constantFrom(0, 0, 0, 1);
const lease: Of<number> = fc.nat(5).map((at) => (model) => model.leases[at % (model.leases.length + 1)]?.id ?? 1);

const compare: Of<Compare> = fc.oneof(
  fc.record({ key, absent: fc.boolean() }).map((one) => () => one),
  fc.record({ key, value }).map((one) => () => one),
  fc.tuple(lock, lease).map(([name, id]) => (model: Model) => ({ key: name, token: id(model) })),
  fc.tuple(key, fc.constantFrom('revision' as const, 'createRevision' as const, 'version' as const), error).map(
    ([name, field, by]) =>
      (model: Model) =>
        ({ key: name, [field]: (model.items.get(name)?.[field] ?? 0) + by }) as Compare,
  ),
);

const operation: Of<Operation> = fc.oneof(
  fc.record({ get: key }).map((one) => () => one),
  fc.oneof(fc.record({ delete: key }), fc.record({ deletePrefix: key })).map((one) => () => one),
  fc.record({ increment: fc.record({ key, by: fc.integer({ min: -2, max: 2 }) }) }).map((one) => () => one),
  fc.record({ set: fc.record({ key, value, ttlMs }, { requiredKeys: ['key', 'value'] }) }).map((one) => () => one),
  fc.tuple(fc.record({ key, value }), lease).map(([set, id]) => (model: Model) => ({
    set: { ...set, lease: id(model) },
  })),
);

function several<T>(item: Of<T>, maxLength: number): Of<T[]> {
  return fc.array(item, { maxLength }).map((items) => (model) => items.map((one) => one(model)));
}

const transaction: Of<Command> = fc
  .tuple(several(compare, 2), several(operation, 5), several(operation, 2))
  .map(([conditions, success, failure]) => (model) => ({
    transaction: { compare: conditions(model), success: success(model), failure: failure(model) },
  }));

const expire: Of<Command> = fc.tuple(several(lease, 2), key, error).map(([ids, name, by]) => (model) => {
  const renewedIndex = (id: number): number => model.leases.find((one) => one.id === id)?.renewedIndex ?? 1;
  const leases = ids(model).map((id) => ({ id, renewedIndex: renewedIndex(id) - by }));
  const item = model.items.get(name);
  return { expire: { leases, keys: [{ key: name, ttlIndex: (item?.ttl?.renewedIndex ?? item?.revision ?? 1) - by }] } };
});

const command: Of<Command> = fc.oneof(
  { weight: 5, arbitrary: transaction },
  {
    weight: 5,
    arbitrary: fc
      .oneof(
        fc.record({ set: fc.record({ key, value }) }),
        fc.record({ delete: fc.record({ key }) }),
        fc.record({ compareAndSet: fc.record({ key, value, expectedValue: value }) }),
        {
          weight: 3,
          arbitrary: fc.record({
            grantLease: fc.record({ ttlMs, lock, ifFree: fc.boolean() }, { requiredKeys: ['ttlMs'] }),
          }),
        },
      )
      .map((one) => () => one),
  },
  expire,
  several(lease, 3).map((ids) => (model: Model) => ({ renewLeases: { ids: ids(model) } })),
  lease.map((id) => (model: Model) => ({ revokeLease: { id: id(model) } })),
  fc.tuple(error, fc.nat(100)).map(([by, elapsedMs]) => (model: Model) => ({
    tick: { previousIndex: model.tickIndex + by, elapsedMs },
  })),
);

const event = fc.oneof(
  { weight: 30, arbitrary: command },
  { weight: 5, arbitrary: fc.constantFrom('restart 1' as const, 'restart 2' as const, 'snapshot' as const) },
  fc.constant('recover' as const),
);

it('matches a naive model on replicas that restore snapshots at different points before and after the upgrade', async () => {
  const events = fc.array(event, { minLength: 40, maxLength: 100, size: 'max' });
  const property = fc.property(events, fc.nat(25), async (steps, upgradeAt) => {
    const model = new Model();
    // The first replica never restores a snapshot, so it keeps its history.
    const replicas = [0, 1, 2].map(() => new Store({ isUpgraded: false })) as [Store, Store, Store];
    const [first] = replicas;
    const unread: [AsyncIterable<Uint8Array>, Buffer][] = [];
    let oldest = 1;
    for (const [at, step] of steps.entries()) {
      if (at === upgradeAt) {
        model.isUpgraded = true;
        for (const { machine } of replicas) machine.upgraded(1);
      }
      if (step === 'restart 1') await replicas[1].restart();
      else if (step === 'restart 2') await replicas[2].restart();
      else if (step === 'snapshot') unread.push([first.machine.snapshot(), await replicas[1].snapshot()]);
      else if (step === 'recover') {
        const index = first.index + 2 ** 40;
        model.recovered(index);
        for (const replica of replicas) replica.recover(index);
        oldest = index + 1;
      } else {
        const next = step(model);
        const expected = model.apply(next, first.index + 1);
        for (const replica of replicas) {
          const result = replica.apply(next);
          expect([next, { ...(readable(result) as object), message: undefined }]).toEqual([next, expected]);
          const { resultCodec } = replica.machine;
          expect(readable(resultCodec.decode(resultCodec.encode(result as never)))).toEqual(readable(result));
        }
      }
      expect(replicas[at % 3]!.contents()).toEqual(model.contents());
    }
    expect(first.changes(oldest)).toEqual(model.changes);
    const last = await first.snapshot();
    for (const replica of replicas) expect((await replica.snapshot()).equals(last)).toBe(true);
    // These snapshots are read only now, and must not contain anything that happened after they were taken.
    for (const [snapshot, expected] of unread) expect((await collect(snapshot)).equals(expected)).toBe(true);
  });
  await fc.assert(property, { numRuns: isLong ? 100 : 10, endOnFailure: true });
});
