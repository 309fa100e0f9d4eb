// Croner 11.0 ignored some mistakes that later versions reject. An application with such a pattern must still start, and
// must keep its schedule.

const monthNames = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const dayNames = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];

/** Spells out how croner 11.0 read one field. `index` is 0 for the seconds. The result can still be invalid. */
export function lenientField(field: string, index: number): string {
  // An L anywhere in the day of the month added the last day.
  if (index === 3 && /l/i.test(field)) {
    const days = field.replaceAll(/l/gi, '').split(',').filter(Boolean);
    return [...days.map((day) => lenientField(day, index)), 'L'].join(',');
  }
  if (index === 4) field = numbered(field, monthNames, 1);
  if (index === 5) field = numbered(field.replaceAll(/-sun/gi, '-7'), dayNames, 0);
  return field.replaceAll(/[^,+]+/g, (item) => lenientItem(item, index));
}

function numbered(field: string, names: readonly string[], first: number): string {
  return names.reduce((text, name, at) => text.replaceAll(new RegExp(name, 'gi'), String(first + at)), field);
}

function lenientItem(item: string, index: number): string {
  if (index === 3 && /^\d[\d*?w]*$/i.test(item)) return `${Number.parseInt(item, 10)}${/w/i.test(item) ? 'W' : ''}`;
  if (index !== 5) return lenientValues(item, /(?<=\d)[*?][\d*?]*/g);
  // Only the first "#" or a final L counted.
  const [, days = item, week = ''] = /^([^#]*)(#[^#]*)[\d*?#l]*$/i.exec(item) ?? /^(.*)(l)$/i.exec(item) ?? [];
  return lenientValues(days, /(?<=\d)[*?l][\d*?l]*/gi) + (week === '#' ? '' : week);
}

function lenientValues(values: string, ignored: RegExp): string {
  if (!values.includes('-') || !values.includes('/')) return values.replaceAll(ignored, '');
  // A range could end beyond the field's maximum if no step landed there, as in the minutes "1-60/5".
  const [, from = 0, to = 0, step = 0] = /^(\d+)-(\d+)\/(\d+)$/.exec(values)?.map(Number) ?? [];
  return step > 0 && from <= to ? `${from}-${to - ((to - from) % step)}/${step}` : values;
}
