import type { Random } from '../../../clock.js';

/** The position of the version digit in a UUID. */
const VERSION_AT = 14;

/** A random UUID (version 4). */
export function newUuid(random: Random): string {
  const hex = (digits: number): string =>
    Math.floor(random() * 16 ** digits)
      .toString(16)
      .padStart(digits, '0');
  const variant = (8 + Math.floor(random() * 4)).toString(16);
  return `${hex(8)}-${hex(4)}-4${hex(3)}-${variant}${hex(3)}-${hex(6)}${hex(6)}`;
}

/**
 * A cluster that starts from a backup gets a custom UUID (version 8), which ends with 32 bits of the backup's id. Unlike
 * a new field in the configuration, the UUID is preserved by members of every release.
 */
export function newClusterUuid(random: Random, backupId: number | undefined): string {
  const uuid = newUuid(random);
  if (backupId === undefined) return uuid;
  return `${uuid.slice(0, VERSION_AT)}8${uuid.slice(VERSION_AT + 1, -8)}${suffixOf(backupId)}`;
}

/** Whether the cluster started from this backup, or from any backup if `backupId` is undefined. */
export function isFromBackup(clusterUuid: string, backupId: number | undefined): boolean {
  return clusterUuid[VERSION_AT] === '8' && (backupId === undefined || clusterUuid.endsWith(suffixOf(backupId)));
}

const suffixOf = (backupId: number): string => (backupId % 2 ** 32).toString(16).padStart(8, '0');
