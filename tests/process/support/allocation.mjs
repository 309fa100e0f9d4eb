// Prints the bytes that the Raft core, the message codec and the log encoder of a built checkout allocate per entry:
//   node allocation.mjs CHECKOUT
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build as bundle } from 'rolldown';

/** @import { Entry, Message } from '@raft/core' */

const checkout = process.argv[2];
const batchSize = 64;
/** Optimized code allocates less. */
const warmUpCalls = 6000;

const data = new Uint8Array(256).fill(7);
/** @type {Entry[]} */
const entries = Array.from({ length: batchSize }, (_, offset) => ({ index: offset + 1, term: 1, type: 1, data }));

const subjects = Object.entries({ core: await coreSubject(), codec: await codecSubject(), log: await logSubject() });
for (const [, subject] of subjects) for (let call = 0; call < warmUpCalls; call++) subject();
const results = subjects.map(([name, subject]) => [name, Math.round(allocatedBytes(subject) / batchSize)]);
console.log(JSON.stringify(Object.fromEntries(results)));

/** Each call steps three Raft cores, whose messages and writes complete one step later, and proposes one batch. */
async function coreSubject() {
  /** @type {typeof import('@raft/core/consensus')} */
  const { Raft } = await importBuilt('@raft/core/consensus');
  const voters = ['a', 'b', 'c'];
  let seed = 1;
  const options = {
    heartbeatIntervalMs: 50,
    electionTimeoutMs: { min: 500, max: 1000 },
    preVote: true,
    checkQuorum: true,
    commitNoticeDelayMs: 3,
    maxMessageBytes: 2 ** 20,
    maxInflightMessages: 64,
    maxInflightBytes: 2 ** 24,
    maxUncommittedBytes: 2 ** 24,
    cacheBytes: 2 ** 20,
    retainedEntries: 1000,
    retainedBytes: 2 ** 24,
    maxClockDrift: 0.1,
    priority: 1,
    quiesce: false,
    diskRetryMs: 1000,
    storeId: '',
    random: () => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647,
  };
  const configuration = { voters, outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };
  const initial = {
    hardState: { term: 1, votedFor: undefined, commitIndex: 1 },
    firstIndex: 2,
    lastIndex: 1,
    terms: [{ index: 1, term: 1 }],
    configurations: [{ index: 1, configuration }],
  };
  const members = voters.map((id) => ({
    raft: new Raft({ ...options, id }, initial, 0),
    inbox: /** @type {Message[]} */ ([]),
    written: 0,
  }));
  let now = 0;
  const step = () => {
    for (const member of members) {
      const { raft } = member;
      raft.wake(now);
      for (const message of member.inbox.splice(0)) raft.receive(message, now);
      if (member.written > 0) raft.persisted(member.written, now);
      if (now >= raft.deadline) raft.tick(now);
      if (raft.role === 'leader')
        for (let i = 0; i < batchSize && raft.validateProposal(data.length) === undefined; i++) raft.propose(data, now);
      const { messages, write } = raft.flush(now);
      member.written = write?.sequence ?? 0;
      for (const message of messages) members[voters.indexOf(message.to)].inbox.push(message);
    }
    now++;
  };
  while (!members.some(({ raft }) => raft.role === 'leader')) step();
  return step;
}

async function codecSubject() {
  /** @type {typeof import('@raft/proto')} */
  const { decodeEnvelope, encodeEnvelope } = await importBuilt('@raft/proto');
  /** @type {Message} */
  const message = {
    type: 'appendEntries',
    from: '1',
    to: '2',
    term: 1,
    prevLogIndex: 0,
    prevLogTerm: 0,
    leaderCommit: 0,
    round: 1,
    entries,
    quiesce: false,
  };
  return () => decodeEnvelope(encodeEnvelope('group', [message]));
}

async function logSubject() {
  // No entry point exposes the encoder without file I/O.
  /** @type {typeof import('../../../packages/storage-file/src/append/write-encoder.js')} */
  const { batchBytesBound, WriteEncoder } = await importSource(
    resolve(checkout, 'packages/storage-file/src/append/write-encoder.ts'),
  );
  const encoder = new WriteEncoder(7);
  return () => {
    encoder.begin(1, 0, 0);
    encoder.batch(new Uint8Array(8), entries, 1, batchBytesBound(8, entries));
  };
}

/** @param {string} specifier */
function importBuilt(specifier) {
  return import(pathToFileURL(createRequire(resolve(checkout, 'package.json')).resolve(specifier)).href);
}

/**
 * Compiles and imports a source file that the published bundles do not export.
 * @param {string} input
 */
async function importSource(input) {
  const { output } = await bundle({
    input,
    platform: 'node',
    resolve: { conditionNames: ['@raft/source', 'import', 'default'], extensionAlias: { '.js': ['.ts', '.js'] } },
    write: false,
  });
  return import(`data:text/javascript,${encodeURIComponent(output[0].code)}`);
}

/**
 * The heap growth per call. The median discards the samples that include a garbage collection.
 * @param {() => unknown} subject
 */
function allocatedBytes(subject) {
  const calls = 20;
  const samples = Array.from({ length: 50 }, () => {
    const before = process.memoryUsage().heapUsed;
    for (let call = 0; call < calls; call++) subject();
    return (process.memoryUsage().heapUsed - before) / calls;
  });
  return samples.toSorted((a, b) => a - b)[samples.length >> 1];
}
