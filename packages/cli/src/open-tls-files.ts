import type { TlsFiles, TlsFilesOptions } from './tls-files.js';
import type { TlsFileNames } from './tls-flags.js';

/** Reads the files. Rejects with a {@link UsageError}, which names the file and says what to do. */
export async function openTlsFiles(names: TlsFileNames, options?: TlsFilesOptions): Promise<TlsFiles> {
  // Import lazily, because most commands do not need certificates.
  const loaded = await import('./tls-files.js');
  return new loaded.TlsFiles(names, options);
}
