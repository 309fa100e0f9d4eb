import { existsSync } from 'node:fs';
import { plainValue } from '@raft/cli';
import { describeDefault, flagsOf, text, toggle } from '@raft/cli/internal';
import type { CommandLine, Flag, Program } from '@raft/cli/internal';

export const configFlags: { readonly config: Flag<string | undefined>; readonly print: Flag<boolean> } = {
  config: text('config', 'YAML or JSON file with any of these flags: "heartbeat-interval: 200"'),
  print: toggle('print-config', 'Print the configuration as a file for --config, and exit'),
};

/** Flags that name a file with a secret, and may have been given the secret itself by mistake. */
const secretFiles = new Set(['tls-ca', 'tls-cert', 'tls-key', 'auth-tokens', 'cluster-token-file']);

/** Returns the flags that a config file may set. */
export function configurableFlags(program: Program): Flag[] {
  return flagsOf(program).filter((flag) => flag !== configFlags.config && flag !== configFlags.print);
}

/** Returns a config file with the given values and their sources. The other flags are comments with their defaults. */
export function describeConfig(program: Program, line: CommandLine): string {
  const lines = configurableFlags(program).map((flag) => {
    const given = line.raw(flag);
    if (given === undefined) return `# ${flag.name}: ${describeDefault(flag) ?? 'none'}`;
    // The flag stays set, so that no server starts from this file without its protection.
    const isHidden = secretFiles.has(flag.name) && !existsSync(plainValue(given));
    return `${flag.name}: ${JSON.stringify(isHidden ? '(no such file)' : given)} # ${line.source(flag)}`;
  });
  return lines.join('\n');
}
