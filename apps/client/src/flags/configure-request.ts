import type { NodeSettings } from '@raft/core';
import {
  describeMissingUnit,
  nearest,
  parseDuration,
  parseDurationRange,
  parseSize,
  plausibleSeconds,
  startCommand,
  UsageError,
} from '@raft/cli/internal';
import { findDuplicate, unescapeId } from './addresses.js';

/** The request of `configure …`. */
export interface ConfigureRequest {
  /** A node ID or address. Undefined selects all servers, including those discovered from the membership. */
  readonly server: string | undefined;
  /** If empty, the request only reads the current settings. */
  readonly changes: Partial<NodeSettings>;
}

type SettingName =
  | ('heartbeat-interval' | 'election-timeout')
  | ('snapshot-threshold' | 'snapshot-threshold-bytes' | 'retained-entries')
  | ('max-entry-bytes' | 'max-pending' | 'max-uncommitted-bytes');

/** The settings by command-line name. Names match the `raft-server` flags where such a flag exists. */
export const settingNames: Readonly<Record<SettingName, keyof NodeSettings>> = {
  'heartbeat-interval': 'heartbeatIntervalMs',
  'election-timeout': 'electionTimeoutMs',
  'snapshot-threshold': 'snapshotThresholdEntries',
  'snapshot-threshold-bytes': 'snapshotThresholdBytes',
  'retained-entries': 'retainedEntries',
  'max-entry-bytes': 'maxEntryBytes',
  'max-pending': 'maxPending',
  'max-uncommitted-bytes': 'maxUncommittedBytes',
};

type Value = number | { min: number; max: number };

interface Format {
  /** Returns NaN for invalid text. */
  readonly parse: (text: string) => Value;
  readonly wanted: string;
  /** For a duration, the most seconds that a number without a unit could plausibly mean. */
  readonly maxSeconds?: number;
}

const count: Format = { parse: (text) => (/^\d+$/.test(text) ? Number(text) : NaN), wanted: 'an integer' };
const bytes: Format = { parse: parseSize, wanted: 'a size, such as 64MiB or 64MB' };
const formats: Readonly<Record<SettingName, Format>> = {
  'heartbeat-interval': {
    parse: parseDuration,
    wanted: 'a duration, such as 100ms',
    maxSeconds: plausibleSeconds.heartbeat,
  },
  'election-timeout': {
    parse: parseDurationRange,
    wanted: 'min-max, two durations such as 500ms-1s',
    maxSeconds: plausibleSeconds.election,
  },
  'snapshot-threshold': count,
  'snapshot-threshold-bytes': bytes,
  'retained-entries': count,
  'max-entry-bytes': bytes,
  'max-pending': count,
  'max-uncommitted-bytes': bytes,
};

/** Reads `[ID|ADDRESS] [NAME=VALUE …]`. The server checks the values, like its own flags. Throws {@link UsageError}. */
export function readConfigure(words: readonly string[], isForAll: boolean): ConfigureRequest {
  const servers = words.filter((word) => !isSetting(word)).map(unescapeId);
  const [server, another] = servers;
  if (another !== undefined) {
    throw new UsageError(
      `unexpected argument ${JSON.stringify(another)}; configure takes one server or --all, and settings as NAME=VALUE`,
    );
  }
  const given = words.filter(isSetting).map(readSetting);
  const twice = findDuplicate(given.map(([name]) => name));
  if (twice !== undefined) throw new UsageError(`${twice} is specified twice`);
  if (server !== undefined && isForAll) throw new UsageError(`cannot use both a server (${server}) and --all`);
  if (given.length > 0 && server === undefined && !isForAll) {
    throw new UsageError(
      `specify which server to configure: ${startCommand('raft-client')} configure ID|HOST:PORT NAME=VALUE, or --all`,
    );
  }
  return {
    server,
    changes: Object.fromEntries(given.map(([name, value]) => [settingNames[name], value])),
  };
}

/** Takes words that {@link readConfigure} has accepted. */
export function settingWarnings(words: readonly string[]): string[] {
  return words.filter(isSetting).flatMap((word) => {
    const [name, text] = splitSetting(word);
    const { maxSeconds = 0 } = formats[name as SettingName];
    return describeMissingUnit(text.trim(), name, maxSeconds) ?? [];
  });
}

function isSetting(word: string): boolean {
  return /(?<!\\)=/.test(word);
}

function splitSetting(word: string): [name: string, text: string] {
  const at = word.indexOf('=');
  return [word.slice(0, at).replace(/^--/, ''), word.slice(at + 1)];
}

function readSetting(word: string): [SettingName, Value] {
  const [name, text] = splitSetting(word);
  const names = Object.keys(settingNames);
  if (!Object.hasOwn(settingNames, name)) {
    const meant = nearest(name, names);
    const hint = meant === undefined ? `the settings are ${names.join(', ')}` : `did you mean ${meant}?`;
    throw new UsageError(`${JSON.stringify(name)} is not a setting that can be changed at run time; ${hint}`);
  }
  const setting = name as SettingName;
  const { parse, wanted } = formats[setting];
  const value = parse(text.trim());
  const numbers = typeof value === 'number' ? [value] : [value.min, value.max];
  if (numbers.every(Number.isSafeInteger)) return [setting, value];
  throw new UsageError(`invalid ${setting} ${JSON.stringify(text)}: must be ${wanted}`);
}
