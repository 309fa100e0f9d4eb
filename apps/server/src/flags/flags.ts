import { parseCommandLine, readTextFile, requireUtf8 } from '@raft/cli/internal';
import type { CommandLine, Environment, Flag, Program } from '@raft/cli/internal';
import { UsageError } from '../usage-error.js';
import { configFlags, configurableFlags } from './config-file.js';
import { resolveConfigPath } from './config-paths.js';

/**
 * Reads flags from the command line, the environment and the `--config` file (if supported), in that order of
 * precedence. Returns the text to print for requests such as `--help`. Throws {@link UsageError}.
 */
export async function readFlags(
  program: Program,
  args: readonly string[],
  env: Environment,
  version: string,
): Promise<CommandLine | string> {
  const line = await parseCommandLine(program, args, env, version);
  if (typeof line === 'string') return line;
  requireUtf8(args, env);
  const file = line.file(configFlags.config);
  if (file === undefined) return line;
  const source = `${file.name} ${file.path}`;
  // Loaded on demand, because most servers start without a config file.
  const { parseConfig, pitfallWarnings } = await import('./config-text.js');
  const security = Object.values(program.groups['Security'] ?? {});
  const warnings: string[] = [];
  // A template renders a missing variable as null, which would silently turn a protection off.
  const onNull = (flag: Flag): void => {
    if (!security.includes(flag) || line.raw(flag) !== undefined) return;
    if (flag.name === 'cluster-token-file' && env['RAFT_CLUSTER_TOKEN'] !== undefined) return;
    warnings.push(
      `${source}: the security setting ${flag.name} is null, so it is not set; give it a value or remove it`,
    );
  };
  const content = readConfig(file.path, source);
  const flags = configurableFlags(program);
  const values = new Map(parseConfig(content, source, flags, onNull));
  for (const { name } of flags.filter((flag) => line.raw(flag) === undefined)) {
    const text = values.get(name);
    if (text !== undefined) values.set(name, await resolveConfigPath(name, text, file.path, `${source}: ${name}`));
  }
  warnings.push(...pitfallWarnings(content, source));
  return line.withDefaults(
    values.entries().map(([name, text]) => [name, { text, source: `${source}: ${name}`, origin: 'file' }]),
    warnings,
  );
}

function readConfig(path: string, source: string): string {
  try {
    return readTextFile(path, source).text;
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw new UsageError(`cannot read ${source} (${(error as NodeJS.ErrnoException).code})`);
  }
}
