// A group runs the cases of one feature through one interface.
import { definitionOf, joined, localNode, remoteApp, remoteKv } from './interfaces.mjs';
import { kvCases } from './kv-cases.mjs';
import { clientCases, startupCases } from './process-cases.mjs';
import { storageCases } from './storage-cases.mjs';
import { batchCases, structuredCases, tableCases } from './table-cases.mjs';
import { taskCases } from './task-cases.mjs';
import { typeCases } from './type-cases.mjs';
import { valueCases } from './value-cases.mjs';

/** @type {Record<string, (survey: import('./measuring.mjs').Survey) => Promise<void>>} */
export const groups = {
  async 'tables, node'(survey) {
    const node = await localNode(survey, await definitionOf(survey));
    await tableCases(survey, node, true);
    await batchCases(survey, node);
  },
  async 'structuredCodec, node'(survey) {
    const node = await localNode(survey, await definitionOf(survey, { codec: 'structured' }));
    await tableCases(survey, node, true);
    await structuredCases(survey, node);
  },
  'logged commands, node': async (survey) =>
    tableCases(survey, await localNode(survey, await definitionOf(survey, { replicate: 'commands' })), true),
  'tables, three nodes': async (survey) =>
    tableCases(survey, await localNode(survey, await definitionOf(survey), { count: 3 })),
  'tables, tcp': async (survey) => tableCases(survey, (await remoteApp(survey, 'tcp')).app),
  'tables, grpc': async (survey) => tableCases(survey, (await remoteApp(survey, 'grpc')).app),
  'tables, joinCluster': async (survey) => tableCases(survey, (await joined(survey, 'joinCluster', true)).app),
  'tables, thread': async (survey) => tableCases(survey, (await joined(survey, 'thread', true)).app),
  'tables, shared': async (survey) => tableCases(survey, (await joined(survey, 'shared', true)).app),
  'value types, node': async (survey) => typeCases(survey, await localNode(survey, await definitionOf(survey))),
  'value types, tcp': async (survey) => typeCases(survey, (await remoteApp(survey, 'tcp')).app),
  tasks: taskCases,
  defineStateMachine: (survey) => valueCases(survey, 'defineStateMachine'),
  defineObjects: (survey) => valueCases(survey, 'defineObjects'),
  'kv, tcp': async (survey) => kvCases(survey, (await remoteKv(survey, 'tcp')).kv),
  'kv, grpc': async (survey) => kvCases(survey, (await remoteKv(survey, 'grpc')).kv),
  'kv, joinCluster': async (survey) => kvCases(survey, (await joined(survey, 'joinCluster', false)).kv, true),
  'kv, thread': async (survey) => kvCases(survey, (await joined(survey, 'thread', false)).kv),
  'kv, shared': async (survey) => kvCases(survey, (await joined(survey, 'shared', false)).kv),
  'storage, file': (survey) => storageCases(survey, 'file'),
  'storage, level': (survey) => storageCases(survey, 'level'),
  'raft-client, tcp': (survey) => clientCases(survey, 'tcp', true),
  'raft-client, grpc': (survey) => clientCases(survey, 'grpc'),
  startup: startupCases,
};
