/** Invalid arguments or configuration. Reported as one line on stderr with exit code 2 and no stack trace. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}
