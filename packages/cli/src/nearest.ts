import { countTypos } from '@raft/core/internal';

/** Returns the closest match for a misspelled name, or undefined if none is similar. Ignores case, `-` and `_`. */
export function nearest(typed: string, names: readonly string[]): string | undefined {
  const plain = plainName(typed);
  const most = Math.max(1, Math.floor(plain.length / 3));
  const near = names
    // Someone who types `--secure` does not mean `--insecure`.
    .filter((name) => plainName(name) !== `in${plain}`)
    .map((name) => ({ name, steps: countTypos(plain, plainName(name), most) }))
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
