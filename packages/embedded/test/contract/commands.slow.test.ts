import type { Client } from '@raft/service';
import { describe, expect, it } from 'vitest';
import { variants } from '../../../../tests/support/tier.js';
import { type Instance, modes } from './modes.js';

const patient = { timeoutMs: 60_000 };
const appOf = (instance: Instance) => (instance as unknown as { app: Client<unknown, unknown, unknown, unknown> }).app;

const applicable = modes({ alone: 'shared, thread', long: 'connectCluster' }).filter(
  ({ hasRows, isMixed }) => !hasRows && !isMixed,
);

describe.each(applicable)('$name', ({ start }) => {
  it.for(variants(['state', 'objects']))(
    'a command on %s runs once, and changes nothing if it throws',
    async (kind) => {
      await using cluster = await start({ stateMachine: new URL(`lottery-machine.mjs?${kind}`, import.meta.url) });
      const { a, b, c } = cluster;
      const first = (await appOf(a).propose(['draw', 'key'], patient)) as string[];
      await expect(appOf(a).propose(['fail', 'key'], patient)).rejects.toMatchObject({
        code: 'RAFT_COMMAND_REJECTED',
        maybeDone: false,
        cause: { message: 'closed', cause: 'a holiday' },
      });

      await a.stopHost();
      await cluster.lead(a);
      const tickets = await appOf(b).propose(['draw', 'key'], patient);
      expect(tickets).toEqual([...first, expect.any(String)]);
      for (const each of [a, b, c]) expect(await appOf(each).read(['tickets', 'key'], patient)).toEqual(tickets);
      expect(await c.kv.check(patient)).toMatchObject({ ok: true });
    },
  );
});
