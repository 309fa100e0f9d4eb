import { defineTables, table } from '@raft/core';
import type { Database, ReadonlyDatabase, Table } from '@raft/core';
import { testStateMachine } from '@raft/testkit';
import { expect, expectTypeOf, test } from 'vitest';

function edit<Row extends { text: string }>(db: Database<{ posts: Table<Row> }>, id: string, text: string): void {
  db.posts.get(id)!.text = text;
}
const post = <Row extends object>(db: ReadonlyDatabase<{ posts: Table<Row> }>, id: string) => db.posts.get(id);

type PostV1 = { text: string };
type PostV2 = PostV1 & { topic: string };

test('versions share generic functions for a table whose rows gain a field', async () => {
  const v1 = defineTables({
    version: 1,
    tables: { posts: table<PostV1>() },
    commands: { edit, add: (db, id: string) => void db.posts.set(id, { text: '' }) },
    queries: { post: post<PostV1> },
  });
  const v2 = defineTables({
    version: 2,
    previous: v1,
    tables: { posts: table<PostV2>().index('byTopic', (row) => [row.topic]) },
    migrate: { posts: (old) => ({ ...old, topic: 'general' }) },
    commands: { edit },
    queries: { postWithTopic: post<PostV2> },
  });
  const old = testStateMachine(v1);
  await old.propose(['add', 'p1']);
  const forum = await old.upgrade(v2);
  await forum.propose(['edit', 'p1', 'hello']);
  const row = await forum.read(['postWithTopic', 'p1']);
  expectTypeOf(row?.topic).toEqualTypeOf<string | undefined>();
  expect(row).toEqual({ text: 'hello', topic: 'general' });
});
