import { readFileSync } from 'node:fs';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { describe, expect, test, vi } from 'vitest';
import { guardLogger } from '../../../src/util/callbacks.js';
import { createNode, InvalidArgumentError, systemClock } from '../../../src/index.js';
import { resolveOptions } from '../../../src/node/options/resolve-options.js';
import type { Options } from '../support/cluster.js';
import { recorder } from '../support/recorder.js';

const make = (options: Partial<Options>): unknown =>
  createNode({
    id: '1',
    storage: memoryStorage(),
    transport: memoryNetwork().transport({ nodeId: '1' }),
    stateMachine: recorder(),
    ...options,
  });

const counts = [
  'maxEntryBytes',
  'maxMessageBytes',
  'maxInflightMessages',
  'maxInflightBytes',
  'maxUncommittedBytes',
  'maxPending',
  'cacheBytes',
] as const;

describe('rejects invalid options with an error that names the option', () => {
  const long = 'x'.repeat(65);
  const refused: [Partial<Options>, string][] = [
    [{ id: '' }, 'id must have 1 to 64 characters, not 0'],
    [{ id: long }, 'id must have 1 to 64 characters, not 65'],
    [{ id: 1 as never }, 'id must be a string, not number'],
    [{ groupId: 'room \ud83d' }, 'groupId must not contain a lone surrogate'],
    [{ clusterId: '' }, 'clusterId must have 1 to 64 characters, not 0'],
    [{ groupId: long }, 'groupId must have 1 to 64 characters, not 65'],
    [{ storage: (() => ({})) as never }, 'storage has no open method: it is a function; call it and pass the result'],
    [{ stateMachine: (() => ({})) as never }, 'stateMachine has no apply method'],
    [
      {
        stateMachine: class Machine {
          apply(): void {}
        } as never,
      },
      'invalid stateMachine: got a class; pass an instance, or a function that creates one',
    ],
    [{ bootstrap: { 2: 'h:1' } }, 'bootstrap must include this node (1)'],
    [{ id: 'toString', bootstrap: { 2: 'h:1' } }, 'bootstrap must include this node (toString)'],
    [{ bootstrap: { 1: 'h:1', [long]: 'h:2' } }, 'bootstrap must have 1 to 64 characters, not 65'],
    [{ bootstrap: { 1: undefined as never } }, 'the bootstrap address of node 1 must be a string, not undefined'],
    [{ heartbeatIntervalMs: 0 }, 'heartbeatIntervalMs must be a positive number of milliseconds, not 0'],
    [{ heartbeatIntervalMs: Number.NaN }, 'heartbeatIntervalMs must be a positive number of milliseconds, not NaN'],
    [
      { electionTimeoutMs: { min: 199, max: 400 } },
      'electionTimeoutMs.min must be at least twice heartbeatIntervalMs (200), not 199',
    ],
    [{ electionTimeoutMs: { min: 300, max: 300 } }, 'electionTimeoutMs.max (300) must be greater than its min (300)'],
    [
      { electionTimeoutMs: { min: 300, max: Infinity } },
      'electionTimeoutMs.max must be a positive number of milliseconds, not Infinity',
    ],
    ...counts.flatMap((name): [Partial<Options>, string][] =>
      [0, -1, 1.5, Number.NaN, Infinity].map((value) => [
        { [name]: value },
        `${name} must be a positive integer, not ${value}`,
      ]),
    ),
  ];
  test.each(refused)('%o', (options, message) => {
    expect(() => make(options)).toThrow(new InvalidArgumentError(message));
  });
});

test('warns about likely misspellings of options, but not about unrelated properties', () => {
  const logged: string[] = [];
  const logger = (level: string, message: string): void => void logged.push(`${level}: ${message}`);
  const own = { name: 'a', port: 1, ids: [], storages: [], host: 'b', electionTimeoutMs: { min: 500, max: 900 } };
  make({ logger, ...own });
  expect(logged).toEqual([]);
  const wrong = { heartbeatInterval: 5, snapshotThreshold: 5, clusterID: 'c', maxPendign: 1 };
  make({ logger, ...wrong });
  const names = ['heartbeatIntervalMs', 'snapshotThresholdEntries', 'clusterId', 'maxPending'];
  expect(logged).toEqual(
    Object.keys(wrong).map((typed, at) => `warn: ignoring unknown option ${typed}; did you mean ${names[at]}?`),
  );
});

test('warns on the console when there is no logger, including for storage options', () => {
  const warn = vi.spyOn(console, 'error').mockReturnValue();
  try {
    memoryStorage({ maxByte: 5 } as object);
    expect(warn.mock.calls).toEqual([
      ['raft warn: ignoring unknown option maxByte; did you mean maxBytes? [unknown_option]'],
    ]);
  } finally {
    warn.mockRestore();
  }
});

describe('options at their limits are accepted', () => {
  const taken: Partial<Options>[] = [
    {},
    { id: 'x'.repeat(64), clusterId: 'x', groupId: 'é'.repeat(64) },
    { bootstrap: { 1: '' } },
    { heartbeatIntervalMs: 0.5, electionTimeoutMs: { min: 1, max: 1.5 } },
    Object.fromEntries(counts.map((name) => [name, 1])),
  ];
  test.each(taken)('%o', (options) => {
    expect(() => make(options)).not.toThrow();
  });
});

const defaults = resolveOptions({
  id: '1',
  storage: memoryStorage(),
  transport: memoryNetwork().transport({ nodeId: '1' }),
});

test('pre-vote and check quorum are on by default', () => {
  expect([defaults.raft.preVote, defaults.raft.checkQuorum]).toEqual([true, true]);
});

describe('the doc comment of each option states its default', () => {
  const source = readFileSync(new URL('../../../src/node/options/options.ts', import.meta.url), 'utf8');
  const options = [...source.matchAll(/\/\*\*((?:(?!\*\/).)*)\*\/\s+readonly (\w+)(\??):/gs)];
  const documented = options.map(([, text = '', name = '', isOptional]): [string, string | undefined] => [
    name,
    isOptional === '' ? undefined : (/@defaultValue ([^:]+?)(?:, so [^:]+)?: \w/.exec(text)?.[1] ?? 'none'),
  ]);
  const { raft, snapshots } = defaults;
  const inForce: Record<string, unknown> = {
    ...defaults,
    ...raft,
    snapshotThresholdEntries: snapshots.thresholdEntries,
    snapshotThresholdBytes: snapshots.thresholdBytes,
    snapshotChunkBytes: snapshots.chunkBytes,
    maxSnapshotStreams: snapshots.maxStreams,
    maxSnapshotBytesPerSecond: snapshots.bytesPerSecond,
  };
  const values: Record<string, unknown> = {
    '`raft`': 'raft',
    '`default`': 'default',
    '`systemClock()`': systemClock(),
    '`Math.random`': Math.random,
    'the console': guardLogger(undefined),
    '500 to 1000': { min: 500, max: 1000 },
    true: true,
    false: false,
  };
  const valueOf = (text: string): unknown => {
    if (text in values) return values[text];
    const [, digits = '', unit] = /^([\d.,]+)(?: (KiB|MiB))?$/.exec(text) ?? [];
    return Number(digits.replaceAll(',', '')) * { KiB: 1024, MiB: 1024 ** 2, none: 1 }[unit ?? 'none']!;
  };

  test.each(documented.filter(([, text]) => text !== undefined))('%s: %s', (name, text = '') => {
    if (text === 'none') expect([undefined, Number.POSITIVE_INFINITY]).toContain(inForce[name]);
    else expect(valueOf(text)).toEqual(inForce[name]);
  });

  test('options without a default are required', () => {
    const needed = documented.filter(([, text]) => text === undefined).map(([name]) => name);
    expect(needed).toEqual(['id', 'storage', 'transport', 'stateMachine']);
    expect(documented).toHaveLength([...source.matchAll(/^ {2}readonly \w/gm)].length);
  });
});
