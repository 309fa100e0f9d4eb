import { InvalidArgumentError } from '@raft/core';
import { checkType } from '@raft/core/internal';
import { checkWellFormed, toBytes } from '../../bytes.js';
import { maxOwnerBytes } from '../../limits.js';
import { nodeModule } from '../../node-module.js';

/** Returns the label of a client's leases. Throws {@link InvalidArgumentError}. */
export function resolveOwner(owner: string | undefined): string {
  if (owner === undefined) return defaultOwner();
  checkType('owner', owner, 'string');
  const { length } = toBytes(checkWellFormed('owner', owner));
  if (length > maxOwnerBytes) {
    throw new InvalidArgumentError(`invalid owner: ${length} bytes (the limit is ${maxOwnerBytes})`);
  }
  return owner;
}

/** `host:pid`, or no label in a browser. */
function defaultOwner(): string {
  if (nodeModule === undefined) return '';
  const suffix = `:${process.pid}`;
  try {
    const host = nodeModule('node:os')
      .hostname()
      .replaceAll(/[^ -~]/g, '?');
    return host.slice(0, maxOwnerBytes - suffix.length) + suffix;
  } catch {
    // A sandbox, such as Deno without --allow-sys, can deny access to the host name.
    return `unknown${suffix}`;
  }
}
