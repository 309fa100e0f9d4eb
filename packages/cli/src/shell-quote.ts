import { shellWord } from '@raft/core/internal';
import { escapeControls } from './escape.js';

/** Quotes a path, an ID or other user text as one argument of a command that a message suggests. */
export function shellQuote(text: string, platform: NodeJS.Platform = process.platform): string {
  // cmd.exe and PowerShell have only double quotes in common.
  if (platform === 'win32') return /^[\w+=:./\\-]+$/.test(text) ? text : `"${text.replaceAll('"', '""')}"`;
  if (escapeControls(text) === text) return shellWord(text);
  // Control characters are never printed, so they need the escapes of `$'…'`. Octal bytes work in every locale.
  const octal = (character: string): string =>
    Array.from(Buffer.from(character), (byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
  return `$'${text.replaceAll(/[^ -~]|['\\]/gu, octal)}'`;
}
