import { existsSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import { describeDefault, flagsOf, plainValue, text, toggle } from '@raft/cli/internal';
import type { CommandLine, Flag, Program } from '@raft/cli/internal';

export const configFlags: { readonly config: Flag<string | undefined>; readonly print: Flag<boolean> } = {
  config: text('config', 'YAML or JSON file with any of these flags: "heartbeat-interval: 200ms"'),
  print: toggle('print-config', 'Print the configuration as a file for --config, and exit'),
};

/** Flags that name a file with a secret, and may have been given the secret itself by mistake. */
export const secretFiles: ReadonlySet<string> = new Set([
  'tls-ca',
  'tls-cert',
  'tls-key',
  'tls-crl',
  'auth-tokens',
  'cluster-token-file',
]);

/** Whether a flag's text is a relative path. A leading `~` is left to the flag, which expands or rejects it. */
export function isRelativePath(name: string, text: string): boolean {
  const isPath = name === 'data' || name === 'restore-from' || secretFiles.has(name);
  return isPath && /^[^~]/.test(plainValue(text)) && !isAbsolute(plainValue(text));
}

/** Returns the flags that a config file may set. */
export function configurableFlags(program: Program): Flag[] {
  return flagsOf(program).filter((flag) => flag !== configFlags.config && flag !== configFlags.print);
}

/** Returns a config file with the given values and their sources. The other flags are comments with their defaults. */
export function describeConfig(program: Program, line: CommandLine, ignored: readonly string[] = []): string {
  const flags = configurableFlags(program);
  // --join and --discover override peers that were set elsewhere, but one file cannot have both.
  const overridesPeers = flags.some((flag) => ['join', 'discover'].includes(flag.name) && Boolean(line.get(flag)));
  const lines = flags.map((flag) => {
    const isIgnored = ignored.includes(flag.name) || (overridesPeers && flag.name === 'peers');
    const given = isIgnored ? undefined : line.raw(flag);
    if (given === undefined) return `# ${flag.name}: ${describeDefault(flag) ?? 'none'}`;
    // The flag stays set, so that no server starts from this file without its protection.
    const isHidden = secretFiles.has(flag.name) && !existsSync(plainValue(given));
    // The source may contain a path, and a line break in it would end the comment.
    const source = line.source(flag).replaceAll(/[\r\n]/g, ' ');
    // The printed file may be saved in another directory.
    const value = isRelativePath(flag.name, given) ? resolve(plainValue(given)) : given;
    return `${flag.name}: ${JSON.stringify(isHidden ? '(no such file)' : value)} # ${source}`;
  });
  if (line.env['RAFT_CLUSTER_TOKEN'] !== undefined) {
    lines.push('# RAFT_CLUSTER_TOKEN is not printed. Keep it in the environment, or set cluster-token-file.');
  }
  return lines.join('\n');
}
