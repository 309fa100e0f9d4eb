// `pnpm release REGISTRY [FLAG …]` runs `changeset publish`, which has no flag for the registry and would default to the
// public one. See .changeset/README.md for the preceding steps.
import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';

const [registry = '', ...flags] = process.argv.slice(2);
if (!/^https?:\/\//.test(registry)) {
  console.error('Name the registry to publish to: pnpm release https://…');
  process.exit(2);
}

const env = { ...process.env, pnpm_config_registry: registry };
// Ask pnpm what it will use. An .npmrc can redirect the scope, and another version of pnpm can ignore the variable.
for (const setting of ['registry', '@raft:registry']) {
  const value = spawnSync('pnpm', ['config', 'get', setting], { env, encoding: 'utf8' }).stdout?.trim();
  if (URL.parse(value)?.href === new URL(registry).href || (setting !== 'registry' && value === 'undefined')) continue;
  console.error(`cannot publish to ${registry}: your pnpm configuration sets ${setting} to ${value}`);
  process.exit(2);
}

const changeset = createRequire(import.meta.url).resolve('@changesets/cli/bin.js');
process.exitCode = spawnSync(process.execPath, [changeset, 'publish', ...flags], { env, stdio: 'inherit' }).status ?? 1;
