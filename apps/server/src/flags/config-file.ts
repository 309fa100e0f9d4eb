import { existsSync, readFileSync } from 'node:fs';
import { plainValue } from '@raft/cli';
import { UsageError } from '../usage-error.js';

interface GivenFlags {
  typed(flag: string): string | undefined;
  nameOf(flag: string): string;
}

/** The flags of a program that reads a configuration file. */
export const configFlags = {
  config: { describe: 'File with any of these flags, in YAML or JSON: "heartbeat-interval: 200"', default: 'none' },
  'print-config': { describe: 'Shows the configuration, as a file for --config, and does not start', switch: true },
} as const;

/**
 * Returns the values of flags in a YAML or JSON file, as they would be on the command line: a list is joined with commas, and `peers` may map
 * ids to addresses. `source` names the file in errors. Throws {@link UsageError}.
 */
export async function readConfigFile(
  path: string,
  source: string,
  flags: Readonly<Record<string, unknown>>,
): Promise<ReadonlyMap<string, string>> {
  // Loaded only for this: most starts need no YAML.
  const { parseConfig } = await import('./config-text.js');
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    throw new UsageError(`${source} cannot be read (${(error as NodeJS.ErrnoException).code})`);
  }
  const names = Object.keys(flags).filter((name) => !Object.hasOwn(configFlags, name));
  return parseConfig(text, source, names);
}

/** Flags whose value may be a secret by mistake, in the place of its file's name. */
const secretFiles: ReadonlySet<string> = new Set([
  'tls-ca',
  'tls-cert',
  'tls-key',
  'auth-tokens',
  'cluster-token-file',
]);

/** Returns a file for `--config` with the values in force and where each is from; the other flags are comments with their defaults. */
export function describeConfig(
  flags: Readonly<Record<string, { readonly switch?: true; readonly default?: string }>>,
  values: GivenFlags,
): string {
  const names = Object.keys(flags).filter((name) => !Object.hasOwn(configFlags, name));
  const lines = names.map((name) => {
    const typed = values.typed(name);
    // The flag stays set, so that no server starts from this file without its protection.
    const isHidden = typed !== undefined && secretFiles.has(name) && !existsSync(plainValue(typed));
    const text = isHidden ? '(no such file)' : typed;
    if (text !== undefined) return `${name}: ${JSON.stringify(text)} # ${values.nameOf(name)}`;
    const { default: ownDefault = 'none', switch: isSwitch } = flags[name]!;
    return `# ${name}: ${isSwitch ? 'false' : ownDefault}`;
  });
  return lines.join('\n');
}
