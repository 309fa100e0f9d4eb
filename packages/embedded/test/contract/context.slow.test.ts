import { AsyncLocalStorage } from 'node:async_hooks';
import type { Cluster } from '@raft/embedded';
import { describe, expect, it, vi } from 'vitest';
import { modes } from './modes.js';
import { take } from './support.js';

interface App {
  propose(command: number): Promise<unknown>;
  read(query: number): Promise<string[]>;
}

const tenant = new AsyncLocalStorage<string>();
Object.assign(globalThis, { [Symbol.for('test.tenant')]: tenant });

describe.each(modes({ alone: 'plain', mixed: 'thread', long: 'shared, thread' }))('$name', ({ start, thread }) => {
  it('a callback runs in the async context in which it was registered', async () => {
    const seen = new Set<string>();
    const record = (name: string) => (): void => void seen.add(`${name} in ${tenant.getStore()}`);
    await using cluster = await tenant.run('startup', start, {
      stateMachine: new URL('context-machine.mjs', import.meta.url),
      logger: (_level, _message, fields) => void (fields?.['event'] === 'invalid_value' && record('logger')()),
    });
    const { kv, member } = cluster.b;
    const { app, node } = member as Partial<Cluster> as Partial<Cluster> & { app: App };
    const json = tenant.run('json', () => kv.json('key/', { onError: record('onError') }));
    await tenant.run('mirror', () => kv.mirror('key/', { onChange: record('onChange') }));
    tenant.run('on', () => node?.on('applied', record('listener')));

    const seenByMachine = await tenant.run('request', async () => {
      await kv.set('key/1', 'not JSON');
      await take(json.list());
      (await member.kv.json('key/').mirror()).close();
      await app.propose(0);
      await member.kv.snapshot('b');
      return app.read(0);
    });

    await vi.waitFor(() => expect([...seen].join()).toContain('onChange'));
    const expected = ['logger in startup', 'onError in json', 'onChange in mirror'];
    expect.soft(seen).toEqual(new Set(node === undefined ? expected : [...expected, 'listener in on']));
    // An async context does not reach into another thread.
    const context = thread ? undefined : 'startup';
    expect(seenByMachine.toSorted()).toEqual(['apply', 'query', 'snapshot'].map((name) => `${name} in ${context}`));
  });
});
