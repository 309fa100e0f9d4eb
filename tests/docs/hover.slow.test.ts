import { join } from 'node:path';
import ts from 'typescript-6';
import { expect, it } from 'vitest';
import { root } from '../repo/files.js';

// The name after `/*text*/` needs a description, and the name after `/*example*/` also an example.
const source = `
import { createNode, defineTables, startNode, table } from '@raft/core';
import { joinCluster } from '@raft/embedded';
import type { CloseOptions, Cluster, ClusterConnection, ConnectOptions, CronJob, CronOptions, JoinOptions } from '@raft/embedded';
import type { ElectionOptions, IncrementOptions, JsonOptions, KvClient, LeaseOptions, LockOptions, MirrorOptions, OnceOptions, SetOptions } from '@raft/kv';
import { connect } from '@raft/service';
import type { BatchOptions, SimulationOptions } from '@raft/testkit';
// The types of Node.js take seconds to load, and only this one matters here.
declare global { interface URL { href: string } }
const users = /*example*/table<{ age: number }>()./*example*/index('byAge', (user) => [user.age])./*example*/unique('byId', (_, id) => [id]);
const v1 = /*example*/defineTables({
  /*text*/version: 1,
  /*text*/tables: { users },
  /*text*/commands: {
    add(db, id: string) {
      db.users./*example*/get(id);
      db.users./*example*/set(id, { age: this./*text*/now });
      db.users./*example*/delete(id);
      db.users./*example*/insert(id, { age: db.users./*example*/count() + db.users./*example*/all().length });
      db.users./*text*/find('byId', id);
    },
  },
  /*text*/queries: { all: (db) => db.users./*example*/list({ /*text*/index: 'byAge', /*text*/through: null, /*text*/limit: 1 })./*text*/items },
  /*text*/alarms: {},
});
defineTables({
  version: 2,
  /*example*/previous: v1,
  /*text*/automatic: false,
  /*text*/migrate: { users: (old) => old },
  tables: { users },
  commands: {},
  queries: {},
});
const node = await /*example*/startNode({ id: '1', storage: null!, transport: null!, /*text*/stateMachine: v1 });
await node./*example*/propose(['add', 'ada']);
await node./*example*/read(['all']);
node./*example*/subscribe(['all'], () => {});
const session = await node./*text*/openSession();
await session./*text*/propose(['add', 'ada']);
/*example*/createNode({ id: '1', storage: null!, transport: null!, /*text*/stateMachine: v1 });
/*example*/connect({ /*text*/peers: [], connector: null!, /*text*/stateMachine: v1 });
const cluster = await /*example*/joinCluster({ /*text*/directory: 'data', /*text*/stateMachine: v1 });
await cluster./*text*/app./*example*/propose(['add', 'ada']);
await cluster.app./*example*/read(['all']);
cluster.app./*example*/subscribe(['all'], () => {});
await cluster.kv./*text*/get('key');
await cluster.kv./*text*/set('key', 'value');
export type Documented = [
  Cluster, ClusterConnection, ConnectOptions, CloseOptions, JoinOptions, CronJob, CronOptions, KvClient, ElectionOptions,
  LeaseOptions, LockOptions, MirrorOptions, OnceOptions, JsonOptions<unknown>, IncrementOptions, SetOptions,
  SimulationOptions, BatchOptions,
];
`;

// The file exists only in memory. Its imports resolve to the built declarations.
const file = join(root, 'examples/hover.ts').replaceAll('\\', '/');
const readFile = (path: string): string | undefined => (path === file ? source : ts.sys.readFile(path));
const service = ts.createLanguageService({
  ...ts.sys,
  useCaseSensitiveFileNames: () => ts.sys.useCaseSensitiveFileNames,
  getScriptFileNames: () => [file],
  getScriptVersion: () => '1',
  getScriptSnapshot: (path) => ts.ScriptSnapshot.fromString(readFile(path) ?? ''),
  getCompilationSettings: () => ({
    module: ts.ModuleKind.NodeNext,
    lib: ['lib.esnext.d.ts'],
    types: [],
    strict: true,
  }),
  getDefaultLibFileName: ts.getDefaultLibFilePath,
});

it('an editor shows a description for the common calls and options', () => {
  expect(service.getSemanticDiagnostics(file).map(({ messageText }) => messageText)).toEqual([]);
  const lacking = [...source.matchAll(/[\w.]*\/\*(\w+)\*\/\w+/g)].filter(({ 0: name, 1: needed, index }) => {
    const { documentation, tags = [] } = service.getQuickInfoAtPosition(file, index + name.length - 1) ?? {};
    const text = ts.displayPartsToString(documentation).replaceAll(/\{@link[^}]*\}/g, '');
    return text.split(' ').length < 6 || (needed === 'example' && !tags.some((tag) => tag.name === 'example'));
  });
  expect(lacking.map(([name]) => name)).toEqual([]);
});

// The manual has no list of these methods, so their comments are the only reference.
it('every method and option of a cluster and its key-value client has a description', () => {
  const program = service.getProgram()!;
  const checker = program.getTypeChecker();
  const list = program.getSourceFile(file)!.statements.find(ts.isTypeAliasDeclaration)!.type as ts.TupleTypeNode;
  const members = list.elements.flatMap((type) =>
    checker
      .getPropertiesOfType(checker.getTypeFromTypeNode(type))
      // Private fields and symbols.
      .filter(({ name }) => !/^(#|__)/.test(name))
      .map((member) => ({ name: `${type.getText()}.${member.name}`, text: member.getDocumentationComment(checker) })),
  );
  expect(members.map(({ name }) => name)).toContain('KvClient.withLock');
  expect(members.filter(({ text }) => text.length === 0).map(({ name }) => name)).toEqual([]);
});
