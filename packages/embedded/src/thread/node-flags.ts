import { readFileSync } from 'node:fs';

export interface Flag {
  readonly name: string;
  value: string | undefined;
}

interface ConfigFile {
  readonly configs?: readonly { readonly nodeVersion: number; readonly config: object }[];
}

const isConfigFlag = ({ name }: Flag): boolean => /^--(?:experimental-)?(?:default-)?config-file$/.test(name);

/** The flags of this process, with the lowest precedence first, or undefined if its configuration file is unreadable. */
export function nodeFlags(): Flag[] | undefined {
  const words = (process.env['NODE_OPTIONS']?.match(/(?:[^ "]|"(?:\\.|[^"\\])*")+/g) ?? []).map((word) =>
    word.replaceAll(/"((?:\\.|[^"\\])*)"/g, (_, quoted: string) => quoted.replaceAll(/\\(.)/g, '$1')),
  );
  const flags: Flag[] = [];
  for (const word of [...words, ...process.execArgv]) {
    const [, name, value] = /^(-[^=]*)(?:=(.*))?$/s.exec(word) ?? [];
    if (name !== undefined) flags.push({ name: name.replaceAll('_', '-'), value });
    else if (flags.length > 0) flags.at(-1)!.value ??= word;
  }
  if (!flags.some(isConfigFlag)) return flags;
  const path = flags.find((flag) => isConfigFlag(flag) && flag.value !== undefined)?.value ?? 'node.config.json';
  try {
    return [...configFlags(path), ...flags.filter((flag) => !isConfigFlag(flag))];
  } catch {
    return undefined;
  }
}

/** Node.js does not expose these flags, and a worker with an explicit `execArgv` does not read the file. */
function configFlags(path: string): Flag[] {
  const file = JSON.parse(readFileSync(path, 'utf8')) as ConfigFile;
  const major = Number.parseInt(process.versions.node);
  const config = file.configs?.find(({ nodeVersion }) => nodeVersion === major)?.config ?? file;
  const sections = Object.values(config).filter((section): section is object => typeof section === 'object');
  // A `permission` section implies its flag, unless the flag is turned off.
  if ('permission' in config && 'permission' in process) sections.push({ permission: true });
  return sections
    .flatMap((section): [string, unknown][] => Object.entries(section))
    .flatMap(([key, values]) =>
      [values].flat().map((value) => ({
        name: value === false ? `--no-${key}` : `--${key}`,
        value: typeof value === 'boolean' ? undefined : String(value),
      })),
    );
}

export function toArguments({ name, value }: Flag): string[] {
  if (value === undefined) return [name];
  return name.startsWith('--') ? [`${name}=${value}`] : [name, value];
}
