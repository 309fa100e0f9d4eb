import type { Dice } from '../../packages/testkit/src/simulator/shared/dice.js';
import { joined, varint } from './bytes.js';
import { changeFields } from './mutate-fields.js';

/** No input is longer, however often a part is repeated. */
const maxInputBytes = 64 * 1024;

/** Bytes at which formats change their minds: ends of varints, separators, quotes. */
const bytesOfNote = [0, 1, 2, 0x7f, 0x80, 0xff, ...Buffer.from(' ,=:-[]{}"\\/.0\n')];

type Mutation = (bytes: Uint8Array, dice: Dice, other: Uint8Array, numbers: readonly number[]) => Uint8Array;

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
  (bytes, dice, other) => changeFields(bytes, dice, other) ?? setVarint(bytes, dice),
  (bytes, dice, other) => changeFields(bytes, dice, other) ?? repeat(bytes, dice),
  (bytes, dice, other) => changeFields(bytes, dice, other) ?? splice(bytes, dice, other),
];

/** Changes a valid input in one to three places. `other` is another valid one. */
export function mutate(bytes: Uint8Array, dice: Dice, other: Uint8Array, numbers: readonly number[]): Uint8Array {
  let changed = bytes;
  for (let left = dice.whole(1, 3); left > 0; left--) changed = dice.pick(mutations)(changed, dice, other, numbers);
  return changed.subarray(0, maxInputBytes);
}

function flipBit(bytes: Uint8Array, dice: Dice): Uint8Array {
  const changed = new Uint8Array(bytes);
  const at = dice.whole(0, bytes.length - 1);
  if (at < bytes.length) changed[at]! ^= 1 << dice.whole(0, 7);
  return changed;
}

function setByte(bytes: Uint8Array, dice: Dice): Uint8Array {
  const changed = new Uint8Array(bytes);
  const at = dice.whole(0, bytes.length - 1);
  if (at < bytes.length) changed[at] = dice.chance(0.8) ? dice.pick(bytesOfNote) : dice.whole(0, 255);
  return changed;
}

/** Writes a 32-bit number at which a length or a count tends to go wrong, in either byte order. */
function setNumber(bytes: Uint8Array, dice: Dice, _other: Uint8Array, numbers: readonly number[]): Uint8Array {
  if (bytes.length < 4) return setByte(bytes, dice);
  const changed = new Uint8Array(bytes);
  const view = new DataView(changed.buffer);
  const known = numbers.length > 0 && dice.chance(0.7) ? dice.pick(numbers) : bytes.length;
  const at = known + 4 <= bytes.length ? known : dice.whole(0, bytes.length - 4);
  const isLittle = dice.chance(0.5);
  const near = view.getUint32(at, isLittle) + dice.whole(-9, 9);
  const values = [near, near, near, 0, 1, bytes.length, bytes.length - at, 2 ** 20, 2 ** 26, 2 ** 31 - 1, 2 ** 31];
  view.setUint32(at, dice.pick([...values, 2 ** 32 - 1]), isLittle);
  return changed;
}

/** Replaces the varint that begins somewhere. */
function setVarint(bytes: Uint8Array, dice: Dice): Uint8Array {
  const at = dice.whole(0, bytes.length);
  let end = at;
  while (end < bytes.length && bytes[end]! >= 0x80) end++;
  return joined([bytes.subarray(0, at), varintOfNote(dice, bytes.length - at), bytes.subarray(end + 1)]);
}

function varintOfNote(dice: Dice, near: number): Uint8Array {
  const tooLong = dice.whole(9, 40);
  if (dice.chance(0.1)) return new Uint8Array(tooLong).fill(0x80);
  return varint(dice.pick([0, 1, 127, 128, near, near + 1, 2 ** 31, 2 ** 32, 2 ** 53 - 1, 2 ** 53, 2 ** 63]));
}

function cut(bytes: Uint8Array, dice: Dice): Uint8Array {
  return bytes.subarray(0, dice.whole(0, bytes.length));
}

function remove(bytes: Uint8Array, dice: Dice): Uint8Array {
  const [from, to] = range(bytes, dice);
  return joined([bytes.subarray(0, from), bytes.subarray(to)]);
}

function repeat(bytes: Uint8Array, dice: Dice): Uint8Array {
  const [from, to] = range(bytes, dice);
  const part = bytes.subarray(from, to);
  if (part.length === 0) return bytes;
  const most = Math.max(0, Math.floor((maxInputBytes - bytes.length) / part.length));
  // Now and then as often as fits: time that grows with the square of the input shows there.
  const times = Math.min(most, dice.chance(0.01) ? most : dice.whole(1, 8));
  return joined([bytes.subarray(0, to), Buffer.alloc(times * part.length, part), bytes.subarray(to)]);
}

function splice(bytes: Uint8Array, dice: Dice, other: Uint8Array): Uint8Array {
  const [from, to] = range(other, dice);
  const at = dice.whole(0, bytes.length);
  return joined([bytes.subarray(0, at), other.subarray(from, to), bytes.subarray(dice.whole(at, bytes.length))]);
}

function range(bytes: Uint8Array, dice: Dice): readonly [number, number] {
  const from = dice.whole(0, bytes.length);
  const longest = dice.chance(0.5) ? 8 : bytes.length;
  return [from, Math.min(bytes.length, from + dice.whole(1, Math.max(1, longest)))];
}
