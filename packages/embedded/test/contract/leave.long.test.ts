import { joinCluster } from '@raft/embedded';
import type { JoinOptions } from '@raft/embedded';
import { it } from 'vitest';
import { temporaryDirectory } from '../../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../../tests/support/ports.js';
import { isExhaustive } from '../../../../tests/support/tier.js';

const modes: JoinOptions[] = [{}, { shared: true, thread: true }, { thread: true }, { shared: true }];

it.concurrent.for(isExhaustive ? modes : modes.slice(0, 2))(
  'with %j, the last voter cannot leave until the remaining member has returned',
  async (mode, context) => {
    const { expect, onTestFinished } = context;
    const port = await freeBasePort();
    const discover = [`127.0.0.1:${port}`, `127.0.0.1:${port + 1}`];
    const errors: unknown[] = [];
    const logger: JoinOptions['logger'] = (level, _, fields) =>
      void (level === 'error' && errors.push(fields?.['event']));
    const common = { discover, voters: 1, logger };
    const voter = {
      ...mode,
      discover: [discover[0]!],
      listen: discover[0],
      directory: temporaryDirectory(context),
      bootstrapExpect: 1,
    };
    // The learner has to return within the 10 s that the voter waits, so it does not start a thread.
    const learner = { listen: discover[1], directory: temporaryDirectory(context), bootstrapExpect: 0 };
    async function start(options: JoinOptions): ReturnType<typeof joinCluster> {
      const cluster = await joinCluster({ ...common, ...options });
      onTestFinished(() => cluster.close());
      await cluster.ready();
      return cluster;
    }

    const first = await start(voter);
    await (await start(learner)).close();
    await first.kv.set('order', 'paid');
    await first.close({ leave: true });
    expect(errors).toEqual(['leave_failed']);

    const leaving = (await start(voter)).close({ leave: true });
    const remaining = await start(learner);
    await leaving;
    expect(await remaining.kv.get('order')).toBeDefined();
    expect(errors).toEqual(['leave_failed']);
  },
);
