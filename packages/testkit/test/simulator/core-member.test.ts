import { expect, it, vi } from 'vitest';
import { CoreCoverage } from '../../src/simulator/core/coverage.js';
import { Disk } from '../../src/simulator/core/disk.js';
import { SimulatedMember } from '../../src/simulator/core/member.js';
import { drawProfile } from '../../src/simulator/core/profile.js';
import { EventQueue } from '../../src/simulator/shared/event-queue.js';
import { Rng } from '../../src/simulator/shared/rng.js';

// A voter that was removed before it learned the cluster's UUID never catches up, so the run could not converge.
it('a simulated leader does not add a voter that would ignore it', () => {
  const rng = new Rng(1);
  const world = {
    agenda: new EventQueue(),
    checker: { started() {} },
    coverage: new CoreCoverage(),
    profile: drawProfile(rng, 3),
    isFaultPhase: true,
    ignores: (id: string) => id === '2',
  };
  const member = new SimulatedMember('1', new Disk('store'), rng, world as never);
  const changeMembership = vi.spyOn(member.host.raft, 'changeMembership');
  member.changeMembership({ add: ['2', '3'] });
  for (const call of member.host.calls) call(member.host.raft, 0);
  expect(changeMembership).toHaveBeenCalledExactlyOnceWith({ add: ['3'] }, 0);
});
