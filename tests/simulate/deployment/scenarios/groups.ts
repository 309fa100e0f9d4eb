import type { Rng } from '../../../../packages/testkit/src/simulator/shared/rng.js';
import type { Instance } from '../instance.js';
import type { World } from '../world.js';

export const except = (all: readonly Instance[], some: readonly Instance[]): Instance[] =>
  all.filter((instance) => !some.includes(instance));

/** A seed keeps its address. It stays listed forever, and a silent address blocks formation and healing. */
export const isSeed = ({ discovery }: World, { address }: Instance): boolean =>
  discovery.seeds?.includes(address) === true;

/** The fewest voters whose loss leaves no majority. */
export function blockingVoters({ voters }: World, rng: Rng): Instance[] {
  return rng.shuffled(voters).slice(0, Math.ceil(voters.length / 2));
}

/** Makes the lookups of `instances` return only `visible`, or fail. */
export function restrict(world: World, instances: readonly Instance[], visible: Instance[] | 'fail' | 'hang'): void {
  const result = typeof visible === 'string' ? visible : visible.map(({ address }) => address);
  for (const { address } of instances) world.discovery.overrides.set(address, result);
}
