import type { Context } from '../../src/autopilot/shared/context.js';
import { timingOf } from '../../src/autopilot/shared/timing.js';

/** The context of the ephemeral voter `a` in the cluster `own`, with a clock that the test advances. */
export function fakeContext(rest: Partial<Context> = {}) {
  const time = { now: 0 };
  const events: string[] = [];
  const addresses: Record<string, string> = { a: 'a:1', b: 'b:1', c: 'c:1' };
  const configuration = { voters: ['a', 'b', 'c'], outgoing: [], learners: [], addresses };
  const control = {
    raft: {
      clusterUuid: 'own',
      lastIndex: 10,
      termAt: () => 1,
      leaderContactAt: 0,
      progress: new Map(),
      configuration,
    },
    suspension: undefined as string | undefined,
    expectHealing() {},
    forbidLeading: (reason?: string): void => void (control.suspension = reason),
  };
  const context = {
    id: 'a',
    address: 'a:1',
    ephemeral: true,
    settings: { voters: 3, bootstrapExpect: 3, removeAfterMs: 60_000 },
    timing: timingOf({ min: 500, max: 1000 }),
    clock: { now: () => time.now },
    control,
    log: (_: string, event: string) => events.push(event),
    wake() {},
    ...rest,
  } as Context;
  return { context, configuration, events, time };
}
