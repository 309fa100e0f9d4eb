import type { TlsFiles, TlsFilesOptions } from './tls-files.js';
import type { TlsFileNames } from './tls-flags.js';

/** Reads the files. Rejects with a {@link UsageError}, which names the file and says what to do. */
export async function openTlsFiles(names: TlsFileNames, options?: TlsFilesOptions): Promise<TlsFiles> {
  // Loaded only for this: most commands need no certificates.
  const loaded = await import('./tls-files.js');
  return new loaded.TlsFiles(names, options);
}
