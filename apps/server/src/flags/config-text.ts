import { nearest, startCommand } from '@raft/cli/internal';
import type { Flag } from '@raft/cli/internal';
import { UsageError } from '../usage-error.js';
import { secretFiles } from './config-file.js';
import { checkingPitfalls } from './config-pitfalls.js';
import { readYaml } from './config-yaml.js';
import type { YamlMap, YamlScalar, YamlValue } from './config-yaml.js';

export { pitfallWarnings } from './config-pitfalls.js';

const peersExample = 'lines such as "1: host:port", or a list of maps with "id" and "address"';

/**
 * Parses a `--config` file into the text that each flag would have on the command line, so that the flag validates it.
 * `onNull` is called for each flag that is null.
 * Throws {@link UsageError}, whose message never includes a value, because that may be a misplaced secret.
 */
export function parseConfig(
  text: string,
  source: string,
  flags: readonly Flag[],
  onNull?: (flag: Flag) => void,
): ReadonlyMap<string, string> {
  return checkingPitfalls(text, source, () => settingsOf(readYaml(text, source), source, flags, onNull));
}

function settingsOf(
  content: YamlValue,
  source: string,
  flags: readonly Flag[],
  onNull: ((flag: Flag) => void) | undefined,
): ReadonlyMap<string, string> {
  const settings = new Map<string, string>();
  if (content.kind === 'null') return settings;
  if (content.kind !== 'map') throw new UsageError(`${source} must map flag names to values, such as "id: 1"`);
  for (const [name, value] of content.entries) {
    const flag = flags.find((one) => one.name === name);
    if (flag === undefined) throw new UsageError(`${source}: unknown option ${name}; ${adviceFor(name, flags)}`);
    const given = textOf(value, flag, `${source}: ${name}`);
    if (given !== undefined) settings.set(name, given);
    if (value.kind === 'null') onNull?.(flag);
  }
  return settings;
}

/** Never advises removing the option or making a protection optional, because it may be a security setting. */
function adviceFor(name: string, flags: readonly Flag[]): string {
  const names = flags.map((flag) => flag.name);
  const section = names.filter((one) => one.startsWith(`${name.toLowerCase()}-`) && !one.endsWith('-optional'));
  if (section.length > 1) return `options are not nested: set ${section.join(', ')} at the top level`;
  const meant = section[0] ?? nearest(name, names);
  return meant === undefined ? `see ${startCommand('raft-server')} --help for the names` : `did you mean ${meant}?`;
}

/** Returns undefined if the value means "not set". */
function textOf(value: YamlValue, flag: Flag, where: string): string | undefined {
  if (value.kind === 'null') {
    // A template with an unset variable leaves a blank, which must not turn off TLS or authentication.
    if (value.text === '' && secretFiles.has(flag.name)) throw new UsageError(`${where} is empty; set a file name`);
    return undefined;
  }
  if (['peers', 'discover', 'http-hosts'].includes(flag.name)) {
    const items = value.kind === 'list' ? value.items : [value];
    const texts = items.flatMap((item) =>
      item.kind === 'map' && flag.name === 'peers'
        ? peersOf(item, value.kind === 'list', where)
        : stringOf(item, where, ','),
    );
    return texts.length === 0 ? undefined : texts.join(',');
  }
  if (flag.type === 'string' || value.kind === 'list' || value.kind === 'map') return stringOf(value, where);
  // The flags accept only decimal notation, but tools such as Helm write large numbers as 6.7108864e+07.
  return String(value.value);
}

function peersOf({ entries }: YamlMap, isInList: boolean, where: string): string[] {
  const peer = (id: string, address: YamlValue): string => {
    if (address.kind === 'list' || address.kind === 'map') {
      throw new UsageError(`${where} is nested too deeply; use ${peersExample}`);
    }
    const text = `${id}=${stringOf(address, `${where}: ${id}`)}`;
    if (text.includes(',')) throw new UsageError(`${where}: an ID or address contains a comma; use ${peersExample}`);
    return text;
  };
  if (!isInList || entries.size === 1) return [...entries].map(([id, address]) => peer(id, address));
  const [id, address] = [entries.get('id'), entries.get('address')];
  if (id === undefined || address === undefined || entries.size > 2) {
    throw new UsageError(`${where} has an invalid list item; use ${peersExample}`);
  }
  return [peer(stringOf(id, `${where}: id`), address)];
}

/** A number keeps its spelling, so that the IDs 007 and 1.10 do not become 7 and 1.1. */
function stringOf(value: YamlValue, where: string, separator?: string): string {
  if (value.kind === 'null') throw new UsageError(`${where} is missing a value`);
  if (value.kind === 'list' || value.kind === 'map' || value.kind === 'special') {
    const found = value.kind === 'special' ? `the YAML value ${value.text}` : `a ${value.kind}`;
    throw new UsageError(`${where} must be a single value, not ${found}; put it in quotes if it is text`);
  }
  if (hasLineBreak(value, separator)) {
    const wanted = separator === undefined ? 'one line, such as the name of a file' : 'a list, or separated by commas';
    throw new UsageError(`${where} has several lines; it must be ${wanted}`);
  }
  return value.text;
}

/** An escaped `\n` is deliberate, but a block scalar with several lines is usually a list or the contents of a file. */
function hasLineBreak({ text, isEscaped }: YamlScalar, separator: string | undefined): boolean {
  const parts = separator === undefined ? [text] : text.split(separator);
  return !isEscaped && parts.some((part) => part.trim().includes('\n'));
}
