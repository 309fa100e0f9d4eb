import type { Rng } from '../../packages/testkit/src/simulator/shared/rng.js';
import { concatBytes, varint } from './bytes.js';
import { changeFields } from './mutate-fields.js';

/** Mutated inputs are truncated to this size. */
const maxInputBytes = 64 * 1024;

/** Bytes that have special meaning in many formats: varint boundaries, separators and quotes. */
const specialBytes = [0, 1, 2, 0x7f, 0x80, 0xff, ...Buffer.from(' ,=:-[]{}"\\/.0\n')];

type Mutation = (bytes: Uint8Array, rng: Rng, other: Uint8Array, numbers: readonly number[]) => Uint8Array;

const mutations: readonly Mutation[] = [
  flipBit,
  setByte,
  setNumber,
  setNumber,
  setVarint,
  cut,
  remove,
  repeat,
  splice,
  (bytes, rng, other) => changeFields(bytes, rng, other) ?? setVarint(bytes, rng),
  (bytes, rng, other) => changeFields(bytes, rng, other) ?? repeat(bytes, rng),
  (bytes, rng, other) => changeFields(bytes, rng, other) ?? splice(bytes, rng, other),
];

/** Applies one to three mutations to a valid input. `other` is a second valid input to splice from. */
export function mutate(bytes: Uint8Array, rng: Rng, other: Uint8Array, numbers: readonly number[]): Uint8Array {
  let changed = bytes;
  for (let left = rng.whole(1, 3); left > 0; left--) changed = rng.pick(mutations)(changed, rng, other, numbers);
  return changed.subarray(0, maxInputBytes);
}

function flipBit(bytes: Uint8Array, rng: Rng): Uint8Array {
  const changed = new Uint8Array(bytes);
  const at = rng.whole(0, bytes.length - 1);
  if (at < bytes.length) changed[at]! ^= 1 << rng.whole(0, 7);
  return changed;
}

function setByte(bytes: Uint8Array, rng: Rng): Uint8Array {
  const changed = new Uint8Array(bytes);
  const at = rng.whole(0, bytes.length - 1);
  if (at < bytes.length) changed[at] = rng.chance(0.8) ? rng.pick(specialBytes) : rng.whole(0, 255);
  return changed;
}

/** Overwrites four bytes with a boundary value for a length or count, in either byte order. */
function setNumber(bytes: Uint8Array, rng: Rng, _other: Uint8Array, numbers: readonly number[]): Uint8Array {
  if (bytes.length < 4) return setByte(bytes, rng);
  const changed = new Uint8Array(bytes);
  const view = new DataView(changed.buffer);
  const known = numbers.length > 0 && rng.chance(0.7) ? rng.pick(numbers) : bytes.length;
  const at = known + 4 <= bytes.length ? known : rng.whole(0, bytes.length - 4);
  const isLittle = rng.chance(0.5);
  const near = view.getUint32(at, isLittle) + rng.whole(-9, 9);
  const values = [near, near, near, 0, 1, bytes.length, bytes.length - at, 2 ** 20, 2 ** 26, 2 ** 31 - 1, 2 ** 31];
  view.setUint32(at, rng.pick([...values, 2 ** 32 - 1]), isLittle);
  return changed;
}

/** Replaces the varint at a random offset. */
function setVarint(bytes: Uint8Array, rng: Rng): Uint8Array {
  const at = rng.whole(0, bytes.length);
  let end = at;
  while (end < bytes.length && bytes[end]! >= 0x80) end++;
  return concatBytes([bytes.subarray(0, at), boundaryVarint(rng, bytes.length - at), bytes.subarray(end + 1)]);
}

function boundaryVarint(rng: Rng, near: number): Uint8Array {
  const tooLong = rng.whole(9, 40);
  if (rng.chance(0.1)) return new Uint8Array(tooLong).fill(0x80);
  return varint(rng.pick([0, 1, 127, 128, near, near + 1, 2 ** 31, 2 ** 32, 2 ** 53 - 1, 2 ** 53, 2 ** 63]));
}

function cut(bytes: Uint8Array, rng: Rng): Uint8Array {
  return bytes.subarray(0, rng.whole(0, bytes.length));
}

function remove(bytes: Uint8Array, rng: Rng): Uint8Array {
  const [from, to] = range(bytes, rng);
  return concatBytes([bytes.subarray(0, from), bytes.subarray(to)]);
}

function repeat(bytes: Uint8Array, rng: Rng): Uint8Array {
  const [from, to] = range(bytes, rng);
  const part = bytes.subarray(from, to);
  if (part.length === 0) return bytes;
  const most = Math.max(0, Math.floor((maxInputBytes - bytes.length) / part.length));
  // Occasionally fill the whole input, to expose quadratic running time.
  const times = Math.min(most, rng.chance(0.01) ? most : rng.whole(1, 8));
  return concatBytes([bytes.subarray(0, to), Buffer.alloc(times * part.length, part), bytes.subarray(to)]);
}

function splice(bytes: Uint8Array, rng: Rng, other: Uint8Array): Uint8Array {
  const [from, to] = range(other, rng);
  const at = rng.whole(0, bytes.length);
  return concatBytes([bytes.subarray(0, at), other.subarray(from, to), bytes.subarray(rng.whole(at, bytes.length))]);
}

function range(bytes: Uint8Array, rng: Rng): readonly [number, number] {
  const from = rng.whole(0, bytes.length);
  const longest = rng.chance(0.5) ? 8 : bytes.length;
  return [from, Math.min(bytes.length, from + rng.whole(1, Math.max(1, longest)))];
}
