import { checkFlag, checkInteger, checkObject, fromDecimal, hasLoneSurrogate } from '../../util/check-arguments.js';
import { callOptionNames, checkCallOptions, checkOptions } from '../../util/check-options.js';
import { InvalidArgumentError } from '../../errors.js';
import type { Logger } from '../../logger.js';
import type { MembershipChange, MembershipOptions } from '../api.js';

const changeFields = ['add', 'remove', 'learners', 'addresses'];
const optionNames = [...callOptionNames, 'expected', 'failIfBehind', 'allowUnreachable'];

/** Throws {@link InvalidArgumentError} if a change is malformed, or if a part of it would be ignored. */
export function checkChange(change: MembershipChange, logger: Logger): void {
  checkObject('change', change);
  // Text next to a valid field is a note, such as a reason. Anything else is probably meant to be part of the change.
  const isEmpty = !changeFields.some((field) => field in change);
  checkOptions('a membership change', change, changeFields, logger, (name, value) => {
    return isEmpty || typeof value !== 'string' || /^(add|del|demote|learner|promote|remo|voter)/i.test(name);
  });
  const invalid = validateChange(change);
  if (invalid !== undefined) throw new InvalidArgumentError(invalid);
  checkObject('addresses', change.addresses ?? {});
}

/** Returns normalized options. Throws {@link InvalidArgumentError}, also for an unknown option that looks like a condition. */
export function checkMembershipOptions(method: string, given: MembershipOptions, logger: Logger): MembershipOptions {
  const options = checkCallOptions(given);
  checkOptions(method, options, optionNames, logger, (name, value) => {
    const isDryRun = method.startsWith('change') && /^(dry.?run|preview)$/i.test(name) && value !== false;
    return isDryRun || /^(exp(ec|ce)|if[A-Z_]|index$|revision$)/.test(name);
  });
  const { timeoutMs, signal, expected } = options;
  return {
    timeoutMs,
    signal,
    expected: expected === undefined ? undefined : checkInteger('expected', fromDecimal(expected), 0),
    failIfBehind: checkFlag('failIfBehind', options.failIfBehind, false),
    allowUnreachable: checkFlag('allowUnreachable', options.allowUnreachable, false),
  };
}

/** Returns the reason if a change is malformed. Remote and untyped callers can pass any value. */
export function validateChange(change: MembershipChange): string | undefined {
  for (const key of ['add', 'remove', 'learners'] as const) {
    const ids: unknown = change[key] ?? [];
    if (!Array.isArray(ids) || !ids.every((id) => typeof id === 'string')) return `${key} must be a list of node ids`;
    if (ids.some(hasLoneSurrogate)) return `${key} must not contain a lone surrogate`;
  }
  const addresses: unknown = change.addresses ?? {};
  const isRecord = typeof addresses === 'object' && addresses !== null && !Array.isArray(addresses);
  const isValid = isRecord && Object.values(addresses).every((address) => typeof address === 'string');
  return isValid ? undefined : 'addresses must be an object that maps node ids to addresses';
}
