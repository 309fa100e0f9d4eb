/** The size of the colorblind-safe palette. Colors repeat after this many terms. */
const COLORS = 8;

/** Returns the CSS variables for a term's color and its contrasting text color, as defined in `style.css`. */
export function colorOf(term: number): Record<`--${string}`, string> {
  const color = term === 0 ? 0 : ((term - 1) % COLORS) + 1;
  return { '--term': `var(--term-${color})`, '--on-term': `var(--on-term-${color})` };
}
