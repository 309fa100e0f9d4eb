// How members are distributed across zones. A member without a zone shares it with no other member.
//
// Zones travel in the instances' reports and are not stored, so after a restart a node has to learn them again.

interface Zoned {
  /** Empty if the member has no zone, or if it is unknown. */
  readonly zone: string;
}

export const countInZone = (members: readonly Zoned[], { zone }: Zoned): number =>
  zone === '' ? 0 : members.filter((member) => member.zone === zone).length;

/** Sorts the candidates so that each is from the zone with the fewest voters, counting the candidates before it. */
export function inSpreadOrder<One extends Zoned>(candidates: readonly One[], voters: readonly Zoned[]): One[] {
  // An unknown zone may have a voter, so it ranks between a zone that has none and a zone that has one.
  const rank = (one: One, index: number): number =>
    one.zone === '' ? 0.5 : countInZone([...voters, ...candidates.slice(0, index)], one);
  return candidates
    .map((one, index) => ({ one, rank: rank(one, index) }))
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ one }) => one);
}

/** A zone that has several voters, and without which the other voters are not a majority. */
export function criticalZone(voters: readonly Zoned[]): string | undefined {
  return voters.find((voter) => countInZone(voters, voter) >= Math.max(2, voters.length / 2))?.zone;
}
