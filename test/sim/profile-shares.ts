/** The profiles of the operator have no fixed seeds, and are among the slowest. */
const OPERATOR_SEEDS = 15;

/**
 * The profiles that a campaign runs on one seed. Each gets seeds in proportion to its fixed ones, which are fewer for
 * slow profiles. Otherwise the largest clusters and the operator would take half of the time.
 */
export function profilesOfSeed<Profile extends { readonly name: string; readonly seeds?: number }>(
  profiles: readonly Profile[],
  seed: number,
): Profile[] {
  const shareOf = ({ seeds = OPERATOR_SEEDS }: Profile): number => seeds;
  const most = Math.max(...profiles.map(shareOf));
  return profiles.filter((profile) => (seed * shareOf(profile)) % most < shareOf(profile));
}
