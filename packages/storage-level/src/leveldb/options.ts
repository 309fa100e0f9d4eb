/** The amount of data that LevelDB buffers in its memtable and WAL before it writes a table. */
export const writeBufferBytes: number = 8 * 1024 * 1024;

/**
 * Compression is disabled. In a corrupt uncompressed block, intact records are still readable and checksums identify
 * the corrupt ones. A corrupt compressed block is usually lost entirely.
 */
export const levelOptions = { keyEncoding: 'buffer', valueEncoding: 'buffer', compression: false } as const;

/**
 * Larger than LevelDB's defaults: a Raft log is written once and rarely read, so fewer, larger files suffice. See
 * space.ts for the effect on disk space.
 */
export const sizeOptions: Readonly<Record<'writeBufferSize' | 'maxFileSize' | 'cacheSize', number>> = {
  writeBufferSize: writeBufferBytes,
  maxFileSize: 4 * 1024 * 1024,
  cacheSize: 8 * 1024 * 1024,
};
