interface SystemError extends NodeJS.ErrnoException {
  /** Set by the permission model of Node.js. */
  readonly permission?: string;
  readonly resource?: string;
}

function hasCode(error: unknown, ...codes: string[]): boolean {
  return codes.includes((error as SystemError | undefined)?.code ?? '');
}

/** Whether the file system does not implement the call. */
export function isUnsupported(error: unknown): boolean {
  return hasCode(error, 'EINVAL', 'ENOSYS', 'ENOTSUP', 'EOPNOTSUPP', 'EAFNOSUPPORT');
}

/** Whether the operating system, Node.js or Deno forbids the call. */
export function isDenied(error: unknown): boolean {
  return hasCode(error, 'EACCES', 'EPERM', 'ERR_ACCESS_DENIED') || (error as Error | undefined)?.name === 'NotCapable';
}

/** Whether another process, such as a virus scanner on Windows, may be holding the file. */
export function isBusy(error: unknown): boolean {
  return hasCode(error, 'EACCES', 'EBUSY', 'EPERM');
}

export function isOutOfDescriptors(error: unknown): boolean {
  return hasCode(error, 'EMFILE', 'ENFILE');
}

/** A rejection handler for calls that are optional where the file system lacks them. */
export function ignoreUnsupported(error: unknown): undefined {
  if (!isUnsupported(error)) throw error;
}

/** Returns a suffix for an error message that names the missing feature or permission, if that is the cause. */
export function missingFeatureHint(error: unknown): string {
  const { permission, resource, syscall } = (error ?? {}) as SystemError;
  if (permission) return `; grant the ${permission} permission${resource ? ` for ${resource}` : ''}`;
  return syscall && isUnsupported(error) ? `; use a file system that supports ${syscall}` : '';
}

/** A rejection handler for a file that may not exist. */
export function ignoreMissing(error: unknown): undefined {
  if (!hasCode(error, 'ENOENT')) throw error;
}
