import type { TlsFiles, TlsFilesOptions } from './tls-files.js';
import type { TlsFileNames } from './tls-flags.js';

/**
 * Loads the TLS files. The CA may be omitted, and so may the certificate with its key. Rejects with a
 * {@link UsageError} that names the file and suggests a fix.
 */
export async function openTlsFiles(names: Partial<TlsFileNames>, options?: TlsFilesOptions): Promise<TlsFiles> {
  // Import lazily, because most commands do not need certificates.
  const loaded = await import('./tls-files.js');
  const files = new loaded.TlsFiles(names, options);
  await files.verify();
  return files;
}
