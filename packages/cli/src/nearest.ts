/** Returns the closest match for a misspelled name, or undefined if none is similar. Ignores case, `-` and `_`. */
export function nearest(typed: string, names: readonly string[]): string | undefined {
  const plain = plainName(typed);
  const most = Math.max(1, Math.floor(plain.length / 3));
  const near = names
    // The length difference is a lower bound on the edit distance, so filtering on it keeps very long input cheap.
    .filter((name) => Math.abs(name.length - plain.length) <= most)
    // Someone who types `--secure` does not mean `--insecure`.
    .filter((name) => plainName(name) !== `in${plain}`)
    .map((name) => ({ name, steps: distance(plain, plainName(name)) }))
    .filter(({ steps }) => steps <= most)
    .toSorted((a, b) => a.steps - b.steps);
  if (near[0] !== undefined) return near[0].name;
  // A name may be shortened or extended: `--heartbeat`, `--node-id`, `RAFT_DATA_DIR`.
  const related = names.filter((name) => isPart(plain, plainName(name)) || isPart(plainName(name), plain));
  return related.length === 1 ? related[0] : undefined;
}

function isPart(short: string, long: string): boolean {
  return long.startsWith(`${short}-`) || long.endsWith(`-${short}`);
}

function plainName(name: string): string {
  return name.toLowerCase().replaceAll('_', '-');
}

/** Edit distance: letters to insert, delete, replace, or swap with the next one. */
function distance(from: string, to: string): number {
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
  return last[to.length] ?? 0;
}
