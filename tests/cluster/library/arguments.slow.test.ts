// One table of invalid calls for the public functions of core, service, kv, embedded, monitor and etcd.
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import * as core from '@raft/core';
import * as embedded from '@raft/embedded';
import * as etcd from '@raft/etcd';
import * as kvPackage from '@raft/kv';
import * as monitorPackage from '@raft/monitor';
import * as service from '@raft/service';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { tcpConnector } from '@raft/transport-tcp';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';

const directory = await mkdtemp(join(tmpdir(), 'raft-arguments-'));
const logger = vi.fn<core.Logger>();
const cluster = await embedded.joinCluster({ directory, logger });
const { kv, node } = cluster;
const session = await node.openSession();
const lease = await kv.lease({ ttlMs: 60_000 });
const mirror = await kv.mirror('mirrored/');
afterAll(async () => {
  await cluster.close();
  await rm(directory, { recursive: true });
});

// These clients have no server, so a call that they do not reject themselves cannot pass.
const connect = vi.fn<core.Connector['connect']>((address) => memoryNetwork().connector().connect(address));
const clientOptions = { peers: ['nowhere'], connector: { connect }, timeoutMs: 50, logger };
const offline = new kvPackage.KvClient(clientOptions);
const client = service.connect({ ...clientOptions, stateMachine: {} });
afterAll(() => [offline, client].forEach((each) => each.close()));

const functions = { ...core, ...service, ...kvPackage, ...embedded, ...monitorPackage, ...etcd };
const objects = { kv: offline, client, node, session, cluster, lease, mirror, observer: new core.Observer() };

const secret = 'hunter2-hunter2-hunter2';
const job = (): void => {};
const command = kvPackage.encodeSet('k', 'v');
const query = { type: 'changes', from: 0 };
const tracer = { startSpan: () => expect.unreachable() };
const many = <Item>(item: Item): Item[] => Array.from({ length: 129 }, () => item);
const nodeOptions = {
  id: '1',
  storage: memoryStorage(),
  transport: memoryNetwork().transport({ nodeId: '1' }),
  stateMachine: new kvPackage.KvStateMachine(),
};
const peers = '1=127.0.0.1:0';
const discover = '127.0.0.1:22001';

/** A part of the error message, and the arguments. */
type Row = readonly [message: string, ...args: unknown[]];

/** Invalid options for any call that has `args` before its options. */
const callRows = (...args: unknown[]): Row[] => [
  ['invalid options: must be an object, got null', ...args, null],
  ['invalid options: must be an object, got a number', ...args, 5000],
  ['got an AbortSignal', ...args, new AbortController().signal],
  ['milliseconds, got a string', ...args, { timeoutMs: '30000' }],
  ['invalid timeoutMs NaN', ...args, { timeoutMs: Number.NaN }],
  ['invalid signal: must be an AbortSignal, got an AbortController', ...args, { signal: new AbortController() }],
];

const readRows = (...args: unknown[]): Row[] => [
  ...callRows(...args),
  ['invalid read level', ...args, { level: 'stale' }],
  ['cannot set both', ...args, { level: { atLeast: 1, boundedStalenessMs: 1 } }],
  ['invalid boundedStalenessMs', ...args, { level: { boundedStalenessMs: true } }],
];

const loneSurrogate = 'must not contain a lone surrogate';

/** Values that are not bytes, for the argument `name` that `argsWith` places. */
const bytesRows = (name: string, argsWith: (value: unknown) => unknown[]): Row[] => [
  // The client encodes short and long strings differently. A value may contain a lone surrogate.
  ...(name === 'value' ? [] : [`${secret}\ud800`, `\udc00${'k'.repeat(200)}`]).map((text): Row => [
    `invalid ${name}: ${loneSurrogate}`,
    ...argsWith(text),
  ]),
  ...Object.entries({
    undefined: undefined,
    null: null,
    'a number': 42,
    'an object': { prefix: secret },
    'an array': [secret, 'b'],
    'a Promise': Promise.resolve('k'),
    'an ArrayBuffer': new ArrayBuffer(1),
    'a DataView': new DataView(new ArrayBuffer(1)),
    'a Float64Array': Float64Array.of(1),
  }).map(([type, value]): Row => [
    `invalid ${name}: must be a string or a Uint8Array, got ${type}`,
    ...argsWith(value),
  ]),
];

const unknownRows = (args: unknown[], options: object): Row[] =>
  Object.entries(options).map(([name, value]) => [`unknown option "${name}"`, ...args, { [name]: value as unknown }]);

const conditions = { revision: 1, rev: 1, ifRevison: 1, if_match: 1, expectedRevision: 1, prevValue: 'a', token: 1 };
const lifetimes = { ttl: 1, TTL: 1, ttlSeconds: 1, tllMs: 1, EX: 1, px: 1, expiresAt: 1, maxAge: 1, leaseId: 1 };
const guesses = { timeToLive: 1, TTLSeconds: 1, seconds: 1, mode: 'NX', create: true, upsert: false, token: '5' };
const writeOptions = { ...conditions, ...lifetimes, ...guesses, absent: true, nx: true, XX: true, overwrite: false };

const expectedRows: Row[] = [
  ...bytesRows('key', (key) => [key, { absent: true }, 'v']),
  ...bytesRows('value', (value) => ['k', { absent: true }, value]),
  ['invalid expected: must be an object, got a string', 'k', secret, 'v'],
  ['invalid expected: must be an object, got undefined', 'k', undefined, 'v'],
  ['invalid expected absent', 'k', { absent: false }, 'v'],
  ['invalid expected value', 'k', { value: 1 }, 'v'],
  ['invalid expected revision NaN', 'k', { revision: Number.NaN }, 'v'],
  ['exactly one of', 'k', { revision: undefined }, 'v'],
  ['exactly one of', 'k', { absent: true, revision: 1 }, 'v'],
  ['exactly one of', 'k', { value: 'a', revision: 1 }, 'v'],
  ['unknown field "ttlMs"', 'k', { absent: true, ttlMs: 1 }, 'v'],
];

const selectionRows = (...rest: unknown[]): Row[] => [
  ['invalid selection: must be an object, got a string', 'k', ...rest],
  ['exactly one of', {}, ...rest],
  ['exactly one of', { key: 'a', prefix: true }, ...rest],
  ['unknown field "from"', { prefix: 'a', from: 2 }, ...rest],
  ['unknown field "revision"', { key: 'a', revision: 2 }, ...rest],
  ['invalid prefix', { prefix: [] }, ...rest],
  ['invalid key', { key: 1 }, ...rest],
  [loneSurrogate, { key: '\ud800' }, ...rest],
  [loneSurrogate, { prefix: '\ud800' }, ...rest],
  ['invalid prefix', { prefix: {} }, ...rest],
];

const listRows: Row[] = [
  ...bytesRows('prefix', (prefix) => [prefix]),
  ...readRows(''),
  ...unknownRows([''], { prefix: 'a', start: 'a', reverse: true, offset: 1, limt: 1, revision: 1 }),
  ['invalid after', '', { after: 1 }],
  [loneSurrogate, '', { after: '\ud800' }],
  ['invalid limit NaN', '', { limit: Number.NaN }],
];

const jobRows: Row[] = [
  ['must be a string or a Uint8Array, got a number', 1, job],
  [loneSurrogate, '\ud800', job],
  ['invalid job: must be a function, got a Promise', 'l', Promise.resolve()],
  ['invalid ttlMs NaN', 'l', job, { ttlMs: Number.NaN }],
  ['got a string', 'l', job, { ttlMs: '30000' }],
  ['invalid signal', 'l', job, { signal: {} }],
  ...unknownRows(['l', job], { ttl: 1 }),
];
const lockRows = [...jobRows, ...callRows('l', job)];

const changeRows: Row[] = [
  ...callRows({ add: ['2'] }),
  ...unknownRows([{ add: ['2'] }], { expectedIndex: 1 }),
  ...unknownRows([], { voters: ['1'], promote: '2' }),
  ['invalid change: must be an object, got an array', ['2']],
  ['add must be a list', { add: '12' }],
  ['remove must be a list', { remove: [2] }],
  ['invalid addresses: must be an object, got a Map', { addresses: new Map() }],
  ['invalid expected NaN', { add: ['2'] }, { expected: Number.NaN }],
];
const applyChangeRows: Row[] = [
  ...changeRows,
  ...unknownRows([{ add: ['2'] }], { dryRun: true }),
  ['invalid allowUnreachable', { add: ['2'] }, { allowUnreachable: 'false' }],
];

const transferRows: Row[] = [...callRows('2'), ['invalid target', 2], ['invalid target', { timeoutMs: 1 }]];

const adminRows = (owner: string): Record<string, Row[]> => ({
  [`${owner}.status`]: [...callRows('1'), ['invalid server: must be a string, got undefined']],
  [`${owner}.snapshot`]: [...callRows('1'), ['invalid server', { timeoutMs: 1 }]],
  [`${owner}.configure`]: [
    ...callRows('1', {}),
    ['invalid server', { maxPending: 1 }],
    ['maxPendign cannot be changed', '1', { maxPendign: 1 }],
    ['invalid maxPending 1.5', '1', { maxPending: 1.5 }],
    ['invalid heartbeatIntervalMs NaN', '1', { heartbeatIntervalMs: Number.NaN }],
    ['invalid electionTimeoutMs', '1', { electionTimeoutMs: 500 }],
  ],
  [`${owner}.members`]: callRows(),
  [`${owner}.previewMembers`]: changeRows,
  [`${owner}.changeMembers`]: applyChangeRows,
  [`${owner}.transferLeadership`]: transferRows,
  [`${owner}.check`]: callRows(),
  [`${owner}.backup`]: callRows(),
});

/** Rows for a function whose only argument is `valid` with some properties replaced. */
const optionRows = (valid: object, rows: [message: string, changes: object][]): Row[] => [
  ['must be an object, got undefined'],
  ...rows.map(([message, changes]): Row => [message, { ...valid, ...changes }]),
];

const nodeRows = optionRows(nodeOptions, [
  ['id must be a string', { id: 1 }],
  ['invalid heartbeatIntervalMs: must be a number, got a string', { heartbeatIntervalMs: '100' }],
  ['invalid electionTimeoutMs.min', { electionTimeoutMs: { min: '500', max: 1000 } }],
  ['invalid electionTimeoutMs', { electionTimeoutMs: 500 }],
  ['invalid preVote: must be a boolean, got a string', { preVote: 'false' }],
  ['invalid bootstrap: must be an object, got an array', { bootstrap: ['a:1', 'b:1'] }],
  ['invalid logger: must be a function', { logger: console }],
  ['invalid clock', { clock: Date.now }],
  ['transport', { transport: undefined }],
]);

const clientRows = optionRows({ ...clientOptions, stateMachine: {} }, [
  ['invalid peers', { peers: 'a:1,b:1' }],
  ['invalid peers', { peers: undefined }],
  ['invalid peers[0]: must be a string, got undefined', { peers: [undefined] }],
  ['invalid timeoutMs', { timeoutMs: '30000' }],
  ['invalid keepAliveMs', { keepAliveMs: '30000' }],
  ['invalid maxInFlight NaN', { maxInFlight: Number.NaN }],
  ['invalid backoffMs', { backoffMs: null }],
  ['invalid sessions', { sessions: 'false' }],
  ['invalid token', { token: `${secret} ` }],
  ['invalid logger', { logger: console }],
]);

const serviceRows: Row[] = [
  ['invalid node', Promise.resolve(node)],
  ['invalid options', node, null],
  ['invalid defaultTimeoutMs', node, { defaultTimeoutMs: '5000' }],
  ['invalid tokens', node, { tokens: [secret] }],
  ['invalid leaseReads', node, { leaseReads: 'false' }],
  ['unknown option "token"', node, { token: secret }],
];
const kvServiceRows: Row[] = [...serviceRows, ['invalid maxWatches NaN', node, { maxWatches: Number.NaN }]];

const whileLeaderRows: Row[] = [
  ['invalid job: must be a function, got a string', 'name'],
  ['takes no options', job, {}],
];

const table: Record<string, Row[]> = {
  createNode: nodeRows,
  startNode: [...nodeRows, ['invalid service', { ...nodeOptions, service: {} }]],
  defineObjects: optionRows({ initial: {}, commands: {}, queries: {} }, [
    ['commands is required', { commands: undefined }],
    ['are reserved', { commands: { $delete() {} } }],
  ]),
  defineTables: optionRows({ version: 1, tables: {}, commands: {}, queries: {} }, [
    ['commands is required', { commands: undefined }],
    ['invalid tables', { tables: [] }],
  ]),
  checked: [
    ['invalid schemas of checked: must be an array with a Standard Schema for each argument', 'string', () => {}],
    ['invalid schema 1 of checked: must be a Standard Schema', ['string'], () => {}],
    ['invalid function of checked: must be a function', [], 'run'],
  ],
  contextOf: [
    ['db must be the first argument of a command', undefined],
    ['db must be the first argument of a command', {}],
  ],
  table: [['invalid argument of table: must be a Standard Schema', 'orders']],
  defineStateMachine: optionRows({ initial: {}, commands: {}, queries: {} }, [
    ['commands is required', { commands: undefined }],
    ['queries.total is not a function', { queries: { total: 1 } }],
  ]),
  Observer: [['invalid options', null]],
  'observer.watch': [
    ['invalid node', undefined, {}],
    ['must be a function', node, { sent: true }],
  ],
  proposeTraced: [...callRows(tracer, node, command), ['invalid tracer', node, command]],

  'node.propose': [
    ...callRows(command),
    ['must be a Uint8Array', secret],
    ['too large', new Uint8Array(5 * 1024 * 1024)],
    ['invalid session', command, { session: 1 }],
    ['pass a session as', command, { sessionId: 1, sequence: 1 }],
    ['invalid onAppended', command, { onAppended: true }],
  ],
  'node.proposeMany': [...callRows([command]), ['invalid commands: must be an array, got a Uint8Array', command]],
  'node.read': readRows(query),
  'node.barrier': readRows(),
  'node.subscribe': [['invalid listener', query]],
  'node.on': [
    ['unknown event "leader"', 'leader', job],
    ['invalid listener', 'role'],
  ],
  'node.whileLeader': whileLeaderRows,
  'node.openSession': callRows(),
  'node.registerSession': callRows(),
  'node.keepSession': [...callRows(1), ['session id', Number.NaN]],
  'node.closeSession': [...callRows(1), ['session id', session]],
  'node.changeMembership': applyChangeRows,
  'node.previewMembership': changeRows,
  'node.transferLeadership': transferRows,
  'node.snapshot': callRows(),
  'node.check': callRows(),
  'node.backup': [...callRows(), ['invalid onProgress', { onProgress: 1 }]],
  'node.configure': [
    ['invalid changes', 5],
    ['invalid heartbeatIntervalMs', { heartbeatIntervalMs: '50' }],
  ],
  'session.propose': callRows(command),
  'session.keepAlive': callRows(),
  'session.close': callRows(),

  connect: clientRows,
  nodeService: serviceRows,
  ...adminRows('client'),
  'client.propose': [...callRows(command), ['cannot encode the command', secret]],
  'client.subscribe': [['invalid listener', command]],
  'client.read': readRows(command),

  KvClient: [
    ...clientRows,
    [loneSurrogate, { ...clientOptions, owner: '\ud800' }],
    ['invalid maxKeyBytes', { ...clientOptions, maxKeyBytes: '1' }],
  ],
  ...adminRows('kv'),
  'kv.get': [...bytesRows('key', (key) => [key]), ...readRows('k'), ...unknownRows(['k'], { revision: 1 })],
  'kv.ttl': [...bytesRows('key', (key) => [key]), ...callRows('k')],
  'kv.expire': [...bytesRows('key', (key) => [key, 1000]), ['NaN', 'k', Number.NaN], ...callRows('k', 1000)],
  'kv.getMany': [
    ...bytesRows('key', (key) => [[key]]),
    ...readRows(['k']),
    ['invalid keys: must be an array, got a string', 'k'],
    ['too many items in keys: 129', many('k')],
  ],
  'kv.set': [
    ...bytesRows('key', (key) => [key, 'v']),
    ...bytesRows('value', (value) => ['k', value]),
    ...bytesRows('value', (value) => ['k', value, { ttlMs: 1000 }]),
    ...callRows('k', 'v'),
    ...unknownRows(['k', 'v'], writeOptions),
    ['got an array', 'k', [256]],
    ['too large', 'k', 'v'.repeat(1024 * 1024 + 1)],
    ['pass { lease }', 'k', 'v', lease],
    ['unknown option "id"', 'k', 'v', { id: lease.id, ttlMs: lease.ttlMs }],
    ['invalid ttlMs: must be an integer of at least 1, got a string', 'k', 'v', { ttlMs: '1000' }],
    ['invalid ifRevision NaN', 'k', 'v', { ifRevision: Number.NaN }],
    ['invalid ifAbsent', 'k', 'v', { ifAbsent: 'false' }],
    ['cannot set both', 'k', 'v', { ifAbsent: true, ifRevision: 1 }],
  ],
  'kv.delete': [
    ...bytesRows('key', (key) => [key]),
    ...callRows('k'),
    ...unknownRows(['k'], { ...conditions, value: 'v', prefix: true }),
    ['invalid ifRevision', 'k', { ifRevision: '1' }],
  ],
  'kv.deletePrefix': [...bytesRows('prefix', (prefix) => [prefix]), ...callRows('k')],
  'kv.increment': [
    ...bytesRows('key', (key) => [key]),
    ['invalid increment NaN', 'k', Number.NaN],
    ...callRows('k', 1),
  ],
  'kv.compareAndSet': [
    ...expectedRows,
    ...callRows('k', { absent: true }, 'v'),
    ...unknownRows(['k', { absent: true }, 'v'], { ...writeOptions, ttlMs: 1, lease }),
  ],
  'kv.transaction': [
    ...callRows({}),
    ...unknownRows([], { else: [] }),
    ['invalid transaction: must be an object, got an array', [{ delete: 'k' }]],
    ['exactly one of', { compare: [{ key: 'k', revision: 1, value: 'v' }] }],
    ['invalid value', { success: [{ set: 'k', value: ['a'] }] }],
    [loneSurrogate, { compare: [{ key: '\ud800', absent: true }] }],
    [loneSurrogate, { compare: [{ lock: '\ud800', token: 1 }] }],
    [loneSurrogate, { failure: [{ deletePrefix: '\ud800' }] }],
    ['too many items in compare', { compare: many({ key: 'k', absent: true }) }],
    ['too many items in success', { success: many({ delete: 'k' }) }],
  ],
  'kv.list': listRows,
  'kv.listPage': listRows,
  'kv.watch': [
    ...selectionRows(),
    ...callRows({ key: 'k' }),
    ...unknownRows([{ key: 'k' }], { revision: 1, fromRevision: 1, form: 1 }),
    ['invalid from NaN', { key: 'k' }, { from: Number.NaN }],
  ],
  'kv.changes': [...selectionRows(1), ...callRows({ key: 'k' }, 1), ['invalid from', { key: 'k' }, { from: 1 }]],
  'kv.mirror': [
    ...bytesRows('prefix', (prefix) => [prefix]),
    ...callRows(''),
    ['invalid onChange', '', { onChange: 1 }],
  ],
  'mirror.get': bytesRows('key', (key) => [key]),
  'kv.lease': [...callRows(), ...unknownRows([], { ttl: 1 }), ['got a string', { ttlMs: '30000' }]],
  'kv.leases': callRows(),
  'kv.revokeLease': [...callRows(1), ['NaN', Number.NaN]],
  'kv.locks': callRows(),
  'kv.lock': [
    ['got a number', 1],
    [loneSurrogate, '\ud800'],
    ...callRows('l'),
    ['invalid permits', 'l', { permits: 0 }],
  ],
  'kv.json': [['invalid prefix', 1], ['invalid schema', 'p/', { schema: {} }], ...unknownRows(['p/'], { shema: 1 })],
  'mirror.waitFor': [['invalid revision', { revision: 1 }], ...callRows(1)],
  'kv.withLock': lockRows,
  'kv.tryWithLock': lockRows,
  'kv.once': [
    ...lockRows,
    ['once requires rememberMs', 'l', job],
    ['once requires rememberMs', 'l', job, { rememberMs: undefined }],
    ['invalid rememberMs', 'l', job, { rememberMs: null }],
    ['invalid rememberMs', 'l', job, { rememberMs: '1000' }],
  ],
  'kv.whileLeader': [...jobRows, ['invalid onError', 'l', job, { onError: 'log' }]],
  'kv.drain': [
    ['invalid options', 5000],
    ['invalid graceMs', { graceMs: '5000' }],
  ],
  encodeSet: [...bytesRows('key', (key) => [key, 'v']), ...bytesRows('value', (value) => ['k', value])],
  encodeDelete: bytesRows('key', (key) => [key]),
  encodeCompareAndSet: expectedRows,
  KvStateMachine: [
    ['invalid options', null],
    ['invalid maxHistoryChanges NaN', { maxHistoryChanges: Number.NaN }],
  ],
  KvMemory: [
    ['invalid options', 1024],
    ['invalid limitBytes', { limitBytes: true }],
  ],
  kvService: kvServiceRows,
  kvUnaryService: kvServiceRows,
  learnMemory: [['invalid connector', node, tcpConnector, new kvPackage.KvMemory()]],

  joinCluster: optionRows({ directory: join(directory, 'unused') }, [
    ['unknown option "peer"', { peer: peers }],
    ['invalid directory: must be a string, got undefined', { directory: undefined }],
    ['~nobody-at-all is not expanded', { directory: '~nobody-at-all/data' }],
    ['invalid id NaN', { id: Number.NaN, peers }],
    ['not a URL', { id: '1', peers: `1=tcp://user:${secret}@127.0.0.1:0` }],
    ['not a URL', { id: '1', peers: { 1: 'http://127.0.0.1:0' } }],
    ['invalid listen', { id: '1', peers, listen: 'http://127.0.0.1:0' }],
    ['invalid tls: must be an object, got a boolean', { tls: true }],
    ['invalid closeGraceMs', { closeGraceMs: '5000' }],
    ['invalid discover: must be a string', { discover: null }],
    ['invalid discover: must not be empty', { discover: '' }],
    ['invalid discover: "app" is not host:port', { discover: 'app' }],
    ['invalid discover[1]: must be a host:port string, got undefined', { discover: [discover, undefined] }],
    ['has an id', { discover: peers }],
    ['not a URL', { discover: `tcp://user:${secret}@127.0.0.1:1` }],
    ['invalid voters: must be an integer of at least 1, got a string', { discover, voters: '3' }],
    ['invalid bootstrapExpect NaN', { discover, bootstrapExpect: Number.NaN }],
    ['invalid removeAfterMs 0', { discover, removeAfterMs: 0 }],
    ['invalid listen', { discover, listen: 7001 }],
    ['invalid advertise', { discover, advertise: '0.0.0.0:1' }],
    ['port 0 in listen', { discover, listen: '127.0.0.1:0' }],
    ['listen is required when discover is a function', { discover: job }],
    ['listen is required when discover has several ports', { discover: [discover, '127.0.0.1:2'] }],
    ['cannot use peers with discover', { discover, id: '1', peers }],
    ['cannot use join with discover', { discover, join: true }],
    ['cannot use tls.verifyNodeIds with discover', { discover, tls: { verifyNodeIds: true } }],
    ['cannot use id with discover', { discover, id: '1', ephemeral: true, directory: undefined }],
    ['voters requires discover', { voters: 3 }],
    ['invalid ephemeral: must be a boolean, got a string', { ephemeral: 'false' }],
    ['cannot use peers with ephemeral', { id: '1', peers, ephemeral: true }],
    ['cannot use peers with ephemeral', { id: '1', peers, ephemeral: true, directory: undefined }],
  ]),
  connectCluster: optionRows({ discover }, [
    ['unknown option "clusterToken"', { clusterToken: secret }],
    ['either discover or peers', { peers }],
    ['either discover or peers', { discover: undefined }],
    ['invalid discover', { discover: 7001 }],
    ['invalid peers', { discover: undefined, peers: '' }],
    ['not a URL', { discover: undefined, peers: [`tcp://user:${secret}@127.0.0.1:1`] }],
    ['invalid token', { token: '' }],
    ['invalid tls: must be an object, got a boolean', { tls: true }],
    ['invalid timeoutMs', { timeoutMs: '5000' }],
  ]),
  'cluster.whileLeader': whileLeaderRows,
  'cluster.cron': [
    ['invalid name', 1, '* * * * *', job],
    ['pattern', 'j', 'daily', job],
    ['invalid job', 'j', '* * * * *', Promise.resolve()],
    ['Mars/Olympus', 'j', '* * * * *', job, { timezone: 'Mars/Olympus' }],
    ...unknownRows(['j', '* * * * *', job], { timeZone: 'UTC' }),
  ],
  'cluster.ready': [...callRows(), ...unknownRows([], { timeout: 1 })],
  'cluster.close': [['invalid leave: must be a boolean, got a string', { leave: 'false' }]],
  saveBackup: [['invalid source.backup', cluster, join(directory, 'backup')]],
  serveEtcd: [
    ['invalid options', node, null],
    ['invalid listen', node, {}],
    ['invalid address', node, { listen: 'nowhere' }],
    ['invalid node.status', cluster, { listen: '127.0.0.1:0' }],
    ['invalid tls', node, { listen: '127.0.0.1:0', tls: true }],
    ['invalid tokens', node, { listen: '127.0.0.1:0', tokens: [secret] }],
    ['unknown option "token"', node, { listen: '127.0.0.1:0', token: secret }],
    ['maxClients must be a positive number', node, { listen: '127.0.0.1:0', limits: { maxClients: 0 } }],
  ],
  monitor: [
    ['cannot monitor this object', Promise.resolve(cluster)],
    ['invalid options', node, null],
    ['invalid tokens', node, { tokens: [secret] }],
    ['unknown option "token"', node, { token: secret }],
    ['invalid maxViewers', node, { maxViewers: '1' }],
  ],
};

const withoutArguments = `structuredCodec systemClock node.start node.stop node.status kv.close client.close
  lease.isHeld lease.revoke mirror.close`;

/** Building blocks for storage backends and transports, which run per message and rely on their types. */
const unchecked = 'silent seededRandom observer.storage observer.transport';

/** Methods of the classes that their public interfaces do not have. */
const notPublic = 'kv.readRowLog client.readRowLog lease.isFrom lease.end mirror.open session.stop';

function methodsOf(object: object | null): string[] {
  if (object === null || object === Object.prototype) return [];
  const own = Object.entries(Object.getOwnPropertyDescriptors(object))
    .filter(([name, { value }]) => typeof value === 'function' && name !== 'constructor')
    .map(([name]) => name);
  return [...own, ...methodsOf(Object.getPrototypeOf(object) as object | null)];
}

test('the table covers every public function', () => {
  const exported = Object.entries(functions)
    .filter(([, value]) => typeof value === 'function' && !(value.prototype instanceof Error))
    .map(([name]) => name);
  const methods = Object.entries(objects).flatMap(([owner, each]) => methodsOf(each).map((name) => `${owner}.${name}`));
  const covered = [...Object.keys(table), ...`${withoutArguments} ${unchecked} ${notPublic}`.split(/\s+/)];
  expect([...new Set([...exported, ...methods])].toSorted()).toEqual(covered.toSorted());
});

async function call(name: string, args: unknown[]): Promise<unknown> {
  const [owner, method] = name.split('.') as [string, string?];
  const target: unknown = Reflect.get(method === undefined ? functions : objects, owner);
  const callee = (method === undefined ? target : Reflect.get(target as object, method)) as () => unknown;
  const result: unknown = /^[A-Z]/.test(name) ? Reflect.construct(callee, args) : Reflect.apply(callee, target, args);
  // A generator runs no code before its first step.
  return name === 'kv.list' || name === 'kv.leases' || method === 'backup' ? (result as AsyncGenerator).next() : result;
}

test.each(Object.entries(table))('%s rejects invalid arguments before doing anything', async (name, rows) => {
  for (const [message, ...args] of rows) {
    connect.mockClear();
    const error = await call(name, args).then(
      () => undefined,
      (thrown: unknown) => thrown as core.RaftError,
    );
    expect.soft(`${error?.code}: ${error?.message}`).toContain(message);
    expect.soft(error?.code, message).toBe('RAFT_INVALID_ARGUMENT');
    expect.soft(error?.message ?? '').not.toContain(secret);
    expect.soft(connect, message).not.toHaveBeenCalled();
  }
});

test('a request above the message limit of the connector fails without a retry', async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const connector = tcpConnector({ limits: { maxFrameBytes: 1024 * 1024 } });
  await using remote = new kvPackage.KvClient({ peers: [address], connector, sessions: false, refreshMs: 0 });
  await expect(remote.set('k', new Uint8Array(1024 * 1024))).rejects.toMatchObject({
    code: 'RAFT_INVALID_ARGUMENT',
    message: expect.stringContaining('too large') as string,
  });
});

describe('unusual arguments that give the right result', () => {
  test('a method can be the callback of map', async () => {
    const mapped = <Item>(items: Item[], method: (item: Item) => unknown) => Promise.all(items.map(method));
    await mapped([kvPackage.encodeSet('m1', 'v'), kvPackage.encodeSet('m2', 'v')], node.propose.bind(node));
    expect(await mapped(['m1', 'm2'], kv.get.bind(kv))).toMatchObject([{ version: 1 }, { version: 1 }]);
    expect(await mapped(['m1', 'm2'], kv.delete.bind(kv))).toMatchObject([{ existed: true }, { existed: true }]);
  });

  const valueOf = async (key: unknown): Promise<number[]> => [...((await kv.get(key as string))?.value ?? [])];

  test.each<[string, unknown]>([
    ['a Buffer', Buffer.from([1, 255])],
    ['a Uint8Array from another realm', runInNewContext('Uint8Array.of(0, 1, 255).subarray(1)')],
    ['an Int8Array', Int8Array.of(1, -1)],
    ['an array of bytes', [1, 255]],
  ])('%s is a key and a value', async (_, bytes) => {
    await kv.delete(Uint8Array.of(1, 255));
    await kv.set(bytes as string, bytes as string);
    expect([await valueOf(bytes), await valueOf(Uint8Array.of(1, 255))]).toEqual([
      [1, 255],
      [1, 255],
    ]);
  });

  test.each<object>([
    { timeoutMs: null, signal: null },
    { ifAbsent: false },
    { nx: false, ttl: 0, overwrite: true },
    { throttle: 1, release: 1, apiVersion: 2, id: 7 },
    { signal: new AbortController().signal, token: 1, isHeld: () => true },
    new AbortController(),
  ])('set accepts the options %j', async (options) => {
    await expect(kv.set('k', 'v', options)).resolves.toEqual({ revision: expect.any(Number) as number });
  });

  test('a harmless unknown option causes a warning', async () => {
    await kv.delete('k', { ttlMs: 1 } as object);
    await kv.get('k', { ttlMs: 1, ifAbsent: true } as object);
    expect(logger).toHaveBeenCalledWith('warn', expect.stringContaining('"ttlMs" for delete'), expect.anything());
  });

  test('compareAndSet compares an entry that was read by its value', async () => {
    await kv.set('k', 'a');
    const entry = (await kv.get('k'))!;
    expect(await kv.compareAndSet('k', entry, 'b')).toMatchObject({ swapped: true });
    expect(await kv.compareAndSet('k', entry, 'c')).toMatchObject({ swapped: false });
  });

  test('compareAndSet takes absent together with revision 0, which means the same', async () => {
    const expected = { absent: true, revision: 0 } as const;
    expect(await kv.compareAndSet('agreeing', expected, 'a')).toMatchObject({ swapped: true });
    expect(await kv.compareAndSet('agreeing', expected, 'b')).toMatchObject({ swapped: false });
  });

  test("compareAndSet takes an entry's metadata, and a query can serve as its own options", async () => {
    const { revision } = await kv.set('shared/k', 'a');
    const { value: _, ...metadata } = (await kv.get('shared/k'))!;
    expect(await kv.compareAndSet('shared/k', metadata, 'b')).toMatchObject({ swapped: true });
    const page = { prefix: 'shared/', limit: 1 };
    expect((await kv.listPage(page.prefix, page)).items).toHaveLength(1);
    const query = { prefix: 'shared/', from: revision };
    const changes = kv.watch(query, query)[Symbol.asyncIterator]();
    expect((await changes.next()).value).toMatchObject({ revision });
    await changes.return?.();
  });

  test('decimal strings work as a setting, a staleness bound and a start revision', async () => {
    const { revision } = await kv.set('k', 'v');
    expect(await kv.configure('1', { maxPending: '5000' as never })).toMatchObject({ maxPending: 5000 });
    expect(await kv.get('k', { level: { boundedStalenessMs: '5000' as never } })).toMatchObject({ revision });
    expect((await kv.changes({ key: 'k' }, String(revision) as never)).changes).toMatchObject([{ revision }]);
  });
});

test('a lease is not assignable to the options of set', async () => {
  // @ts-expect-error -- The lease belongs in `{ lease }`.
  await expect(kv.set('k', 'v', lease)).rejects.toThrow('pass { lease }');
});
