/**
 * Characters that a terminal or a log viewer acts on instead of showing them: C0, DEL, C1, the line and paragraph
 * separators, and the bidirectional embeddings, overrides and isolates, which reorder the text after them.
 */
const controls = /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu;

/**
 * Replaces control characters with their JSON escapes, such as `\n` and `\u001b`, except for those in `kept`. The
 * output of `JSON.stringify` still parses to the same data afterward, if its indentation is kept.
 */
export function escapeControls(text: string, kept: string = ''): string {
  return text.replaceAll(controls, (character) => {
    if (kept.includes(character)) return character;
    if (character < ' ') return JSON.stringify(character).slice(1, -1);
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
}
