// The changelog format of `changeset version`. All packages share one version, so it omits "Updated dependencies".
import standard from '@changesets/cli/changelog';

export default { ...standard, getDependencyReleaseLine: () => Promise.resolve('') };
