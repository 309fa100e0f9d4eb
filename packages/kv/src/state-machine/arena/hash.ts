/** A secret that keeps clients from choosing keys that collide. It affects only the layout of the hash index. */
export type HashSeed = readonly [number, number];

const [low, high] = crypto.getRandomValues(new Int32Array(2));
export const processSeed: HashSeed = [low!, high!];

/**
 * Hashes a span with the HalfSipHash-1-3 construction. Multiplicative hashes are slightly faster, but have collisions
 * that hold for every seed, with which a client could make each lookup scan all of its keys on every replica.
 */
export function hashSpan(seed: HashSeed, bytes: Uint8Array, start: number, end: number): number {
  let v0 = seed[0] | 0;
  let v1 = seed[1] | 0;
  let v2 = v0 ^ 0x6c796765;
  let v3 = v1 ^ 0x74656462;
  // There is one round for each whole word, one for the remaining bytes and the length, and three to finish.
  const words = (end - start) >>> 2;
  for (let round = 0, at = start; round < words + 4; round++, at += 4) {
    let word = 0;
    if (round < words) {
      word = bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
    } else if (round === words) {
      word = (end - start) << 24;
      for (let i = at; i < end; i++) word |= bytes[i]! << (8 * (i - at));
    } else if (round === words + 1) {
      v2 ^= 0xff;
    }
    v3 ^= word;
    v0 = (v0 + v1) | 0;
    v1 = rotate(v1, 5) ^ v0;
    v0 = rotate(v0, 16);
    v2 = (v2 + v3) | 0;
    v3 = rotate(v3, 8) ^ v2;
    v0 = (v0 + v3) | 0;
    v3 = rotate(v3, 7) ^ v0;
    v2 = (v2 + v1) | 0;
    v1 = rotate(v1, 13) ^ v2;
    v2 = rotate(v2, 16);
    v0 ^= word;
  }
  return v1 ^ v3;
}

function rotate(word: number, bits: number): number {
  return (word << bits) | (word >>> (32 - bits));
}
