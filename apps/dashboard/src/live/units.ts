const unitsMs = [1, 1000, 60_000, 3_600_000, 86_400_000];

/** Formats a duration in the largest unit that it has at least two of. `units` run from milliseconds to days. */
export function formatSpan(ms: number, units: readonly string[]): string {
  const unit =
    ms < 1000
      ? 0
      : Math.max(
          1,
          unitsMs.findLastIndex((each) => ms >= 2 * each),
        );
  return `${Math.floor(Math.max(0, ms) / (unitsMs[unit] ?? 1))}\u00A0${units[unit]}`;
}

/** Formats a duration with three significant digits. `units` are microseconds, milliseconds and seconds. */
export function formatCost(ms: number, units: readonly string[]): string {
  const micros = Number((ms * 1000).toPrecision(3));
  const unit = micros < 1e3 ? 0 : micros < 1e6 ? 1 : 2;
  return `${(micros / 1000 ** unit).toLocaleString('en')}\u00A0${units[unit]}`;
}

/** The log of a discovered or recovered cluster starts at an index of 16 digits, of which only the last ones change. */
export function formatIndex(index: number): string {
  const text = index.toLocaleString('en');
  return index < 1e9 ? text : `…${text.slice(-7)}`;
}

export function formatBytes(bytes: number): string {
  const power = bytes < 2 ** 20 ? 1 : bytes < 2 ** 30 ? 2 : 3;
  return `${Number((bytes / 1024 ** power).toFixed(1))}\u00A0${'KMG'[power - 1]}iB`;
}
