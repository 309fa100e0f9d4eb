/** A parsed command line, before its flags and values are checked. */
export interface Arguments {
  /** The positional arguments. */
  readonly words: readonly string[];
  /** The values of each flag in the order given; a switch has the value `true` or `false`. */
  readonly values: Readonly<Record<string, readonly string[]>>;
  /** A flag without a value. */
  readonly missing?: string;
  /** The first flag that is not known, without its dashes. */
  readonly unknown?: string;
}

/** Parses the output of `tidyArguments`. Bare dashes, negative numbers and everything after `--` are positional. */
export function readArguments(
  tidy: readonly string[],
  flags: Readonly<Record<string, { readonly switch?: true }>>,
): Arguments {
  const end = tidy.includes('--') ? tidy.indexOf('--') : tidy.length;
  const words: string[] = [];
  const values: Record<string, string[]> = {};
  let missing: string | undefined;
  let unknown: string | undefined;
  for (let at = 0; at < end; at++) {
    const arg = tidy[at] ?? '';
    if (isWord(arg)) {
      words.push(arg);
      continue;
    }
    const [, name = arg.charAt(1), given] = /^--([^=]+)(?:=(.*))?$/s.exec(arg) ?? [];
    const flag = Object.hasOwn(flags, name) ? flags[name] : undefined;
    const next = at + 1 < end ? tidy[at + 1] : undefined;
    const isApart = given === undefined && flag?.switch !== true && next !== undefined && !/^-\D/.test(next);
    if (isApart) at++;
    const value = given ?? (isApart ? next : flag?.switch && 'true');
    if (flag === undefined) unknown ??= name;
    else if (value === undefined) missing = name;
    else (values[name] ??= []).push(value);
  }
  return {
    words: [...words, ...tidy.slice(end + 1)],
    values,
    ...(missing === undefined ? {} : { missing }),
    ...(unknown === undefined ? {} : { unknown }),
  };
}

function isWord(arg: string): boolean {
  return !/^-+[^-]/s.test(arg) || /^-(\d+(\.\d+)?|\.\d+)$/.test(arg);
}
