export { escapeControls } from '@raft/core/internal';

/** Joins the lines of a message with spaces. A regular expression would take quadratic time on a long run of blanks. */
export function oneLine(message: string): string {
  const lines = message.split('\n').map((line) => line.trim());
  return lines.filter((line) => line !== '').join(' ');
}
