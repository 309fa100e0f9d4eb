// A name from a request can contain a lone surrogate, which the store rejects in a key. The adapters escape it as U+FFFF,
// a noncharacter, and four hex digits. All other names remain as they are, unless they look like such an escape.
const unsafe = /\p{Surrogate}|\uffff(?=[\da-f]{4})/gu;
const escapes = /\uffff([\da-f]{4})/g;

/** Turns any string into a well-formed one. Different names have different results. */
export function escapeName(name: string | number): string {
  return String(name).replace(unsafe, escapeUnit);
}

export function escapeUnit(unit: string): string {
  return `\uffff${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

export function unescapeName(escaped: string): string {
  return escaped.replace(escapes, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}
