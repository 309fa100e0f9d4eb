import { UsageError } from './usage-error.js';

/** The completions offered after a command or subcommand. */
export interface Completion {
  /** Subcommand names, or the positional arguments that a subcommand accepts. */
  readonly names: readonly string[];
  /** Flag names without the leading dashes. */
  readonly flags: readonly string[];
}

/** Completions for the top-level command and each subcommand. */
export type Completions = Completion & { readonly commands: Readonly<Record<string, Completion>> };

const shells = { bash: bashFunction, zsh: zshFunction };

/**
 * Returns a static shell completion script, which starts no process on a key press. Throws {@link UsageError} for an
 * unknown shell.
 */
export function completionScript(shell: string | undefined, programs: Readonly<Record<string, Completions>>): string {
  const write = Object.entries(shells).find(([name]) => name === shell)?.[1];
  if (write === undefined) throw new UsageError('completion requires a shell name: bash or zsh');
  return Object.entries(programs)
    .map(([name, completions]) => write(name, `_${name.replaceAll('-', '_')}`, casesOf(completions)))
    .join('');
}

/** Sets `names` and `flags` based on the first word, falling back to the top-level flags. */
function casesOf({ commands, ...program }: Completions): string {
  const line = (pattern: string, { names, flags }: Completion): string =>
    `    ${pattern}) names='${names.join(' ')}' flags='${flags.map((flag) => `--${flag}`).join(' ')}' ;;\n`;
  const each = Object.entries(commands).map(([name, completion]) => line(name, completion));
  return `${line("''", program)}${each.join('')}${line('*', { ...program, names: [] })}`;
}

function bashFunction(program: string, name: string, cases: string): string {
  return `${name}() {
  local word=\${COMP_WORDS[COMP_CWORD]} first= names flags
  ((COMP_CWORD > 1)) && first=\${COMP_WORDS[1]}
  case $first in
${cases}  esac
  ((COMP_CWORD > 2)) && names=
  [[ $word == -* ]] && names=$flags
  COMPREPLY=($(compgen -W "$names" -- "$word"))
}
complete -o default -F ${name} ${program}
`;
}

function zshFunction(program: string, name: string, cases: string): string {
  return `${name}() {
  local first= names flags
  ((CURRENT > 2)) && first=$words[2]
  case $first in
${cases}  esac
  ((CURRENT > 3)) && names=
  [[ $words[CURRENT] == -* ]] && names=$flags
  if [[ -n $names ]]; then compadd -- \${=names}; else _files; fi
}
compdef ${name} ${program}
`;
}
