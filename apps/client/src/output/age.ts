const units = [
  ['d', 86_400],
  ['h', 3600],
  ['m', 60],
  ['s', 1],
] as const;

/** Formats a measured time in at most two units, such as `3m12s`, or as `-` if it is unknown. */
export function formatAge(ms: number | undefined): string {
  if (ms === undefined) return '-';
  if (ms < 1000) return `${Math.max(0, Math.floor(ms))}ms`;
  const seconds = Math.floor(ms / 1000);
  const at = units.findIndex(([, size]) => seconds >= size);
  const [name, size] = units[at]!;
  const [restName, restSize] = units[at + 1] ?? ['', 1];
  const rest = Math.floor((seconds % size) / restSize);
  return `${Math.floor(seconds / size)}${name}${rest > 0 ? `${rest}${restName}` : ''}`;
}
