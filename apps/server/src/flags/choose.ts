import { UsageError } from '../usage-error.js';

/** Returns the choice that `flag` names. Throws {@link UsageError} for an unknown name. */
export function choose<T>(choices: Readonly<Record<string, T>>, name: string, flag: string): T {
  const choice = Object.hasOwn(choices, name) ? choices[name] : undefined;
  if (choice !== undefined) return choice;
  throw new UsageError(`${flag} ${JSON.stringify(name)} is unknown: use ${listNames(choices)}`);
}

export function listNames(choices: Readonly<Record<string, unknown>>): string {
  return Object.keys(choices)
    .join(', ')
    .replace(/, ([^,]*)$/, ' or $1');
}
