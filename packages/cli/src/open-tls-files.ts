import type { TlsFiles, TlsFilesOptions } from './tls-files.js';
import type { TlsFileNames } from './tls-flags.js';

/** Loads the TLS files. Rejects with a {@link UsageError} that names the file and suggests a fix. */
export async function openTlsFiles(names: TlsFileNames, options?: TlsFilesOptions): Promise<TlsFiles> {
  // Import lazily, because most commands do not need certificates.
  const loaded = await import('./tls-files.js');
  return new loaded.TlsFiles(names, options);
}
