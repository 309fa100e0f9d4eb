import { UsageError } from './usage-error.js';

/**
 * Reads the value of a switch: true, yes, on, 1, or their opposites. `name` identifies the flag or variable. Throws
 * {@link UsageError}.
 */
export function readSwitch(text: string, name: string): boolean {
  const value = switchValue(text);
  if (value !== undefined) return value;
  throw new UsageError(`invalid ${name} ${JSON.stringify(text)}: must be true or false`);
}

function switchValue(text: string): boolean | undefined {
  const word = plainValue(text).toLowerCase();
  if (['true', 'yes', 'on', '1'].includes(word)) return true;
  return ['false', 'no', 'off', '0'].includes(word) ? false : undefined;
}

/**
 * Removes the quotes, whitespace and carriage returns that `.env` files, systemd units and Windows shells leave around
 * a value.
 */
export function plainValue(text: string): string {
  const trimmed = text.trim();
  return (/^(["'])(.*)\1$/s.exec(trimmed)?.[2] ?? trimmed).trim();
}

export interface TidyOptions {
  /** The command line has no positional arguments after its flags, so a `yes` after a switch belongs to the switch. */
  readonly noWords?: boolean;
}

/**
 * Normalizes arguments for the parser: `-key k` and `--Value_File f` become `--key k` and `--value-file f`, `-h`, `-v`
 * and a leading `help` or `version` become flags, and a switch gets `=true` or `=false`. `flags` lists the known flags
 * and which are switches. Throws {@link UsageError} for a switch with another value.
 */
export function tidyArguments(
  args: readonly string[],
  flags: Readonly<Record<string, { switch?: true }>>,
  options: TidyOptions = {},
): string[] {
  const first = args[0]?.toLowerCase();
  if (first === 'help' || first === 'version') return [`--${first}`];
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  const tidy: string[] = [];
  for (let at = 0; at < end; at++) {
    const arg = args[at] ?? '';
    const [, typed, value] = /^--?([a-z][\w-]*)(?:=(.*))?$/is.exec(arg) ?? [];
    if (typed === undefined) {
      tidy.push(arg);
      continue;
    }
    const name = nameOf(typed, flags);
    if (!Object.hasOwn(flags, name) || flags[name]?.switch !== true) {
      tidy.push(`--${name}${value === undefined ? '' : `=${value}`}`);
      continue;
    }
    const next = at + 1 < end && value === undefined ? args[at + 1] : undefined;
    // If positional arguments may follow, only `true` and `false` count as the value of a switch.
    const isApart = options.noWords ? switchValue(next ?? '') !== undefined : next === 'true' || next === 'false';
    const apart = isApart ? next : undefined;
    if (apart !== undefined) at++;
    tidy.push(`--${name}=${readSwitch(value ?? apart ?? 'true', `--${name}`)}`);
  }
  return [...tidy, ...args.slice(end)];
}

function nameOf(typed: string, flags: Readonly<Record<string, unknown>>): string {
  const plain = typed.toLowerCase().replaceAll('_', '-');
  if (plain === 'h') return 'help';
  if (plain === 'v') return 'version';
  return Object.hasOwn(flags, plain) ? plain : typed;
}
