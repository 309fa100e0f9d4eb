import type { Logger } from '@raft/core';

/** The same time that the node allows for opening its storage. */
const warnAfterSeconds = 30;

/** Reports a volume that hangs during startup, before there is a node to watch it. Settles like `access`. */
export function warnIfStalled<T>(directory: string, logger: Logger, access: Promise<T>): Promise<T> {
  const message = `the disk is not responding (waited ${warnAfterSeconds} s to prepare ${directory}); check the volume`;
  const timer = setTimeout(() => logger('warn', message, { event: 'disk_stalled' }), warnAfterSeconds * 1000);
  return access.finally(() => clearTimeout(timer));
}
