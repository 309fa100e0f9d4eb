import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeCompareAndSet, encodeDelete, encodeSet } from '../src/index.js';
import { parseCommand } from '../src/wire/command.js';
import type { KvAnswer } from '../src/types.js';
import {
  Applier,
  hexified,
  encodeStep,
  hex,
  linesOf,
  pageOf,
  someKey,
  someStep,
  ReferenceModel,
} from './support/machine.js';

describe('the state machine', () => {
  it('matches the results and state of a reference model for any batching', async () => {
    const property = fc.property(
      fc.array(fc.array(someStep(), { maxLength: 12 }), { maxLength: 12 }),
      fc.array(someKey, { maxLength: 8 }),
      (batches, asked) => {
        const { machine, ...applier } = newApplier();
        const model = new ReferenceModel();
        let index = 0;
        for (const batch of batches) {
          const results = applier.apply(batch.map(encodeStep));
          expect(results.map(hexified)).toEqual(batch.map((step) => hexified(model.apply(step, ++index))));
        }
        expect(linesOf(machine)).toEqual(model.lines());
        expect(machine.size).toBe(model.lines().length);
        for (const key of asked) {
          const answer = machine.query({ type: 'get', key }) as KvAnswer & { type: 'get' };
          expect(hexified(answer.found)).toEqual(hexified(model.get(key)));
        }
      },
    );
    await fc.assert(property, { numRuns: 150 });
  });

  it('lists any prefix in pages of any size in byte order', async () => {
    const property = fc.property(
      fc.array(someStep(), { maxLength: 120 }),
      fc.oneof(fc.constant(new Uint8Array(0)), someKey),
      fc.integer({ min: 1, max: 9 }),
      (steps, prefix, limit) => {
        const { machine, apply } = newApplier();
        const model = new ReferenceModel();
        apply(steps.map(encodeStep));
        for (const [i, step] of steps.entries()) model.apply(step, i + 1);
        expect(linesOf(machine, prefix, limit)).toEqual(model.lines(hex(prefix)));
      },
    );
    await fc.assert(property, { numRuns: 200 });
  });

  it('continues a listing after a deleted key, or one before or after the prefix', async () => {
    const property = fc.property(fc.array(someStep(), { maxLength: 60 }), someKey, someKey, (steps, prefix, after) => {
      const { machine, apply } = newApplier();
      const model = new ReferenceModel();
      apply(steps.map(encodeStep));
      for (const [i, step] of steps.entries()) model.apply(step, i + 1);
      const { items } = pageOf(machine, { type: 'list', prefix, after });
      expect(items.map(({ key, value, revision }) => `${hex(key)}@${revision}=${hex(value)}`)).toEqual(
        model.lines(hex(prefix), hex(after)),
      );
    });
    await fc.assert(property, { numRuns: 150 });
  });

  it('limits a page to 1000 keys and 1 MiB, but returns at least one key', () => {
    const { machine, apply } = newApplier();
    apply(Array.from({ length: 1500 }, (_, i) => encodeSet(`a${String(i).padStart(4, '0')}`, 'x')));
    const everything = pageOf(machine, { type: 'list', prefix: Buffer.from('a'), limit: 5000 });
    expect([everything.items.length, everything.more]).toEqual([1000, true]);

    apply(Array.from({ length: 4 }, (_, i) => encodeSet(`b${i}`, Buffer.alloc(400 * 1024))));
    const heavy = pageOf(machine, { type: 'list', prefix: Buffer.from('b') });
    expect([heavy.items.length, heavy.more]).toEqual([2, true]);

    apply([encodeSet('c0', Buffer.alloc(2 * 1024 * 1024)), encodeSet('c1', 'x')]);
    const huge = pageOf(machine, { type: 'list', prefix: Buffer.from('c') });
    expect([huge.items.length, huge.more]).toEqual([1, true]);
    const last = pageOf(machine, { type: 'list', prefix: Buffer.from('c'), after: huge.items[0]!.key });
    expect([last.items.length, last.more]).toEqual([1, false]);
  });

  it('shares no memory with its input or its results', () => {
    const { machine, apply } = newApplier();
    const command = encodeSet('key', 'value');
    apply([command]);
    command.fill(0xff);
    const get = (): KvAnswer & { type: 'get' } =>
      machine.query({ type: 'get', key: Buffer.from('key') }) as KvAnswer & { type: 'get' };
    get().found!.value.fill(0xff);
    expect(Buffer.from(get().found!.value).toString()).toBe('value');
  });
});

describe('invalid commands in the log', () => {
  const wellFormed = fc.oneof(
    someStep().map(encodeStep),
    fc.tuple(someStep(), someStep()).map((steps) => Buffer.concat(steps.map(encodeStep))),
  );
  const garbled = fc.tuple(wellFormed, fc.nat(), fc.nat(255), fc.nat()).map(([bytes, at, byte, cut]) => {
    const out = Uint8Array.from(bytes);
    out[at % out.length] = byte;
    return out.subarray(0, cut % 3 === 0 ? cut % (out.length + 1) : out.length);
  });

  it('give the same result on every replica regardless of buffer layout, and never throw', async () => {
    const property = fc.property(
      fc.array(fc.oneof(garbled, fc.uint8Array({ maxLength: 40 }), wellFormed), { maxLength: 30 }),
      (commands) => {
        const one = newApplier();
        const other = newApplier();
        const results = one.apply(commands);
        // The other replica gets them in different batches, as views of a larger buffer.
        const others = commands.flatMap((command) => other.apply([within(command)]));
        expect(others.map(hexified)).toEqual(results.map(hexified));
        expect(linesOf(other.machine)).toEqual(linesOf(one.machine));
        for (const [i, command] of commands.entries()) {
          expect(results[i]!.type === 'malformed').toBe(!isCommand(command));
        }
      },
    );
    await fc.assert(property, { numRuns: 250 });
  });

  it.each([
    ['an empty command', ''],
    ['a get', '12030a0161'],
    ['an empty key', '1a020a00'],
    ['no key', '1a0312017a'],
    ['a truncated set', '1a060a016112'],
    ['a compare-and-set without a condition', '2a060a01612a0178'],
    ['a compare-and-set that expects absent to be false', '2a080a016110002a0178'],
    ['a revision beyond 2^53 - 1', '2a0e0a016120ffffffffffffffff7f2a00'],
    ['a protobuf group field', '1b0a01611c'],
  ])('%s is malformed, and changes nothing', (_, bytes) => {
    const { machine, apply } = newApplier();
    apply([encodeSet('a', '1')]);
    expect(apply([Buffer.from(bytes, 'hex')])).toEqual([{ type: 'malformed' }]);
    expect(linesOf(machine)).toEqual(['61@1=31']);
  });

  it('do not prevent the rest of their batch from being applied', () => {
    const { machine, apply } = newApplier();
    const results = apply([encodeSet('a', '1'), Buffer.from('ff'), encodeSet('b', '2'), encodeDelete('a')]);
    expect(results.map(({ type }) => type)).toEqual(['set', 'malformed', 'set', 'delete']);
    expect(linesOf(machine)).toEqual(['62@3=32']);
  });

  it('do not include commands with unknown fields from a newer version', () => {
    const { machine, apply } = newApplier();
    const unknown = Buffer.from('780182010261628d0101020304', 'hex');
    apply([Buffer.concat([unknown, encodeCompareAndSet('a', { absent: true }, '1'), unknown])]);
    expect(linesOf(machine)).toEqual(['61@1=31']);
  });
});

function newApplier(): {
  machine: Applier['machine'];
  apply: (commands: readonly Uint8Array[]) => ReturnType<Applier['apply']>;
} {
  const applier = new Applier();
  return { machine: applier.machine, apply: (commands) => applier.apply(...commands) };
}

function within(bytes: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.alloc(7, 0x1a), bytes, Buffer.alloc(9, 0x0a)]).subarray(7, 7 + bytes.length);
}

function isCommand(bytes: Uint8Array): boolean {
  try {
    parseCommand(bytes);
    return true;
  } catch {
    return false;
  }
}
