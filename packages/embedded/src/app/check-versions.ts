import type { CommandVersions } from '@raft/core';
import { checkInteger, checkObject, checkType, MAX_SECOND_VERSION } from '@raft/core/internal';

/** Throws `InvalidArgumentError` unless the versions fit in the second half of a version pair. */
export function checkCommandVersions(name: string, versions: CommandVersions<never> | undefined): void {
  if (versions === undefined) return;
  checkObject(name, versions);
  checkInteger(`${name}.latest`, versions.latest, 0, MAX_SECOND_VERSION);
  checkInteger(`${name}.automatic`, versions.automatic ?? 0, 0, MAX_SECOND_VERSION);
  checkType(`${name}.of`, Reflect.get(versions, 'of'), 'function');
}
