/**
 * Counts the letters that must be inserted, deleted, replaced, or swapped with the next one, to turn one name into the
 * other (the edit distance). Returns Infinity if that is more than `limit`.
 */
export function countTypos(from: string, to: string, limit: number): number {
  // The length difference is a lower bound, so this keeps very long input cheap.
  if (Math.abs(from.length - to.length) > limit) return Infinity;
  let older: number[] = [];
  let last = Array.from({ length: to.length + 1 }, (_, at) => at);
  for (let i = 1; i <= from.length; i++) {
    const row = [i];
    for (let j = 1; j <= to.length; j++) {
      const change = from[i - 1] === to[j - 1] ? 0 : 1;
      const isSwapped = i > 1 && j > 1 && from[i - 1] === to[j - 2] && from[i - 2] === to[j - 1];
      row[j] = Math.min(
        (last[j] ?? 0) + 1,
        (row[j - 1] ?? 0) + 1,
        (last[j - 1] ?? 0) + change,
        isSwapped ? (older[j - 2] ?? 0) + 1 : Infinity,
      );
    }
    older = last;
    last = row;
  }
  const count = last[to.length] ?? 0;
  return count > limit ? Infinity : count;
}
