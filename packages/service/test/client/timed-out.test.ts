import { expect, it } from 'vitest';
import { Servers } from '../../src/client/servers.js';

it('a client leaves a server only after it has been silent for several round trips', () => {
  const servers = new Servers(['a', 'b'], { connect: () => expect.unreachable() });
  servers.measured(100);
  // This measurement spans an outage.
  servers.measured(6000);
  servers.timedOut('a', 0, 50);
  servers.responded('a');
  servers.timedOut('a', 1000, 1050);
  expect(servers.target).toBe('a');
  servers.timedOut('a', 1750, 1800);
  expect(servers.target).toBe('b');
});
