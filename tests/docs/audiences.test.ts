import { expect, it } from 'vitest';
import { modules } from '../../scripts/site/api.mjs';
import { applications, exportsOf } from '../../scripts/site/audiences.mjs';

// Add a new export here only if applications need it. Otherwise, move it under another section comment of its entry
// point. scripts/site/audiences.mjs lists the sections.
it('the API reference lists only these values for applications, besides errors', () => {
  const lines = [...modules].flatMap(([path, module]) => {
    const names = exportsOf(module, path)
      .filter(({ name, isType, audience }) => audience === applications && !isType && !/^[A-Z]\w*Error$/.test(name))
      .map(({ name }) => name);
    return names.length === 0 ? [] : `${module}: ${[...new Set(names)].toSorted().join(', ')}`;
  });
  expect(lines.toSorted()).toMatchInlineSnapshot(`
    [
      "@raft/adapters/express-rate-limit: rateLimitStore",
      "@raft/adapters/express-session: sessionStore",
      "@raft/adapters/fastify-session: sessionStore",
      "@raft/adapters/keyv: keyvStore",
      "@raft/core: createNode, defineObjects, defineStateMachine, silent, startNode, structuredCodec",
      "@raft/embedded: connectCluster, joinCluster, saveBackup",
      "@raft/etcd: serveEtcd",
      "@raft/kv: KvClient",
      "@raft/monitor: monitor",
      "@raft/service: connect, nodeService",
      "@raft/storage-file: fileStorage, inspectFileStorage, saveBackup",
      "@raft/storage-level: inspectLevelStorage, levelDatabase, levelStorage",
      "@raft/storage-memory: memoryStorage",
      "@raft/testkit/vitest: testSuite",
      "@raft/testkit: simulate, simulateMany, stateMachineSuite, testStateMachine",
      "@raft/transport-grpc: grpcConnector, grpcTransport",
      "@raft/transport-memory: memoryNetwork",
      "@raft/transport-tcp: tcpConnector, tcpTransport",
    ]
  `);
});
