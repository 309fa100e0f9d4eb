import type { KvItem } from '@raft/kv';
import { escapeControls } from '@raft/cli/internal';
import { asUtf8 } from '../encoding.js';
import type { Encoding } from '../encoding.js';

/** Encodes a key and a value for JSON. If one of them is not UTF-8, both are base64, and `encoding` says so. */
export function jsonOf(
  parts: { readonly key: Uint8Array; readonly value?: Uint8Array },
  encoding: Encoding,
): { readonly key: string; readonly value?: string; readonly encoding: Encoding } {
  const key = encoding === 'utf8' ? asUtf8(parts.key) : undefined;
  const value = encoding === 'utf8' && parts.value ? asUtf8(parts.value) : undefined;
  if (key !== undefined && (parts.value === undefined || value !== undefined)) {
    return { key, ...(value === undefined ? {} : { value }), encoding: 'utf8' };
  }
  return { key: parts.key.toBase64(), ...(parts.value ? { value: parts.value.toBase64() } : {}), encoding: 'base64' };
}

/** Encodes a key with its value and metadata for JSON. Fields that do not apply are undefined, and so are omitted. */
export function itemJson(item: KvItem, encoding: Encoding): object {
  const { revision, createRevision, version, lease, ephemeral, ttlMs } = item;
  return { ...jsonOf(item, encoding), revision, createRevision, version, lease, ephemeral, ttlMs };
}

/** Returns a value, as raw bytes or base64, followed by a line feed. */
export function rawOf(value: Uint8Array, encoding: Encoding): Uint8Array {
  return Buffer.concat([encoding === 'base64' ? Buffer.from(value.toBase64()) : value, Buffer.from('\n')]);
}

/**
 * Formats bytes as one line for people: control characters are escaped, and bytes that are not UTF-8 are marked as
 * base64.
 */
export function shown(bytes: Uint8Array, encoding: Encoding): string {
  if (encoding === 'base64') return bytes.toBase64();
  const text = asUtf8(bytes);
  if (text === undefined) return `base64:${bytes.toBase64()}`;
  return escapeControls(text) === text ? text : escapeControls(JSON.stringify(text));
}

/** Formats a key and its value as a line of a listing. */
export function itemLine(item: { readonly key: Uint8Array; readonly value: Uint8Array }, encoding: Encoding): string {
  return `${shown(item.key, encoding)}\t${shown(item.value, encoding)}`;
}

/** Formats left-aligned columns separated by two spaces. Cells are escaped first, so that they stay aligned. */
export function table(cells: readonly (readonly string[])[]): string[] {
  const rows = cells.map((row) => row.map((cell) => escapeControls(cell)));
  const widths: number[] = [];
  for (const row of rows) row.forEach((cell, at) => void (widths[at] = Math.max(widths[at] ?? 0, cell.length)));
  return rows.map((row) =>
    row
      .map((cell, at) => cell.padEnd(widths[at] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}
