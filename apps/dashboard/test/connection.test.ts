import { expect, it, onTestFinished } from 'vitest';
import { listen } from '../../../packages/monitor/test/support.js';
import { Connection } from '../src/live/connection.js';
import type { ConnectionState } from '../src/live/connection.js';

/** The server accepts the token `right`, and fails for `broken`. */
async function connect(stored: Map<string, string> = new Map()) {
  const address = await listen(({ headers }, response) => {
    if (headers.authorization === 'Bearer right') response.write('data: {"nodes":[]}\n\n');
    else if (headers.authorization === 'Bearer broken') response.writeHead(500).end('{"error":"the lookup failed"}');
    else response.writeHead(401).end();
  });
  const states: ConnectionState[] = [];
  const connection: Connection = new Connection({
    url: `http://${address}/events`,
    storage: {
      getItem: (name) => stored.get(name) ?? null,
      setItem: (name, value) => void stored.set(name, value),
      removeItem: (name) => void stored.delete(name),
    },
    onChange(state) {
      states.push(state);
      // Otherwise, a wrong diagnosis would be retried until the test times out.
      if (state.state === 'lost') connection.close();
    },
    onReport() {},
  });
  onTestFinished(() => connection.close());
  const reaches = (state: ConnectionState) => expect.poll(() => states.at(-1), { timeout: 30_000 }).toEqual(state);
  return { connection, states, stored, reaches };
}

it.each([
  ['Chinese', '令牌', 'malformedToken'],
  ['zero-width', 'right\u200b', 'malformedToken'],
  ['Latin-1', 'café', 'malformedToken'],
  ['two-line', 'a\nb', 'malformedToken'],
  ['wrong', 'wrong', 'wrongToken'],
  ['very long', 'x'.repeat(20_000), 'wrongToken'],
])('reports a %s token each time, and does not keep it', async (_, token, problem) => {
  const { connection, states, stored } = await connect(new Map([['raft-token', token]]));
  await connection.open();
  await connection.open(token);
  const attempt = [{ state: 'connecting' }, { state: 'needsToken', problem }];
  expect([states, stored.size]).toEqual([[...attempt, ...attempt], 0]);
});

it('asks for the first token without an error, and keeps only one that the server has accepted', async () => {
  const { connection, states, stored, reaches } = await connect();
  await connection.open();
  expect(states.at(-1)).toEqual({ state: 'needsToken' });
  void connection.open('broken');
  await reaches({ state: 'lost', error: 'the lookup failed' });
  expect(stored.size).toBe(0);
  void connection.open('right');
  await reaches({ state: 'open' });
  const reloaded = await connect(stored);
  void reloaded.connection.open();
  await reloaded.reaches({ state: 'open' });
});
