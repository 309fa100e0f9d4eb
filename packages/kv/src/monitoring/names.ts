import { escapeControls } from '@raft/core/internal';
import { fromBinary } from '../bytes.js';

const maxTextLength = 120;

/** Makes the name of a lock or a job, which is a binary string, safe to display. */
export function displayName(binary: string): string {
  return shorten(new TextDecoder().decode(fromBinary(binary.slice(0, 4 * maxTextLength))));
}

export function shorten(text: string, maxLength: number = maxTextLength): string {
  return escapeControls(text.length > maxLength ? `${text.slice(0, maxLength)}…` : text);
}
