/**
 * Quotes text as one word of a POSIX shell, for a command that a message suggests. Text that needs no quotes is
 * returned unchanged.
 */
export function shellWord(text: string): string {
  // zsh expands a leading `=` to the path of a command.
  if (/^(?!=)[\w@%+=:,./-]+$/.test(text)) return text;
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
