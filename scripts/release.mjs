// `pnpm release REGISTRY [FLAG …]` runs `changeset publish`, which has no flag for the registry and would default to the
// public one. See .changeset/README.md for the preceding steps.
import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';

const [registry = '', ...flags] = process.argv.slice(2);
if (!/^https?:\/\//.test(registry)) {
  console.error('Name the registry to publish to: pnpm release https://…');
  process.exit(2);
}

const env = { ...process.env, npm_config_registry: registry, 'npm_config_@raft:registry': registry };
// If pnpm is a shell script, the shell may drop the second variable, and an .npmrc could then redirect the scope.
const scoped = spawnSync('pnpm', ['config', 'get', '@raft:registry'], { env, encoding: 'utf8' }).stdout?.trim();
if (URL.canParse(scoped) && new URL(scoped).href !== new URL(registry).href) {
  console.error(`cannot publish to ${registry}: your npm configuration sets @raft:registry to ${scoped}`);
  process.exit(2);
}

const changeset = createRequire(import.meta.url).resolve('@changesets/cli/bin.js');
process.exitCode = spawnSync(process.execPath, [changeset, 'publish', ...flags], { env, stdio: 'inherit' }).status ?? 1;
