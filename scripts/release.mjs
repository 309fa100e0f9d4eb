// `pnpm release REGISTRY` publishes and tags each package whose version is not in that registry yet. See CONTRIBUTING.md
// for the preceding steps.
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packages, packAll, root, tarballName } from './packages.mjs';
import { destination, environment, send } from './publish.mjs';

const registry = process.argv[2];
if (!URL.canParse(registry)) {
  console.error('Name the registry to publish to: pnpm release https://…');
  process.exit(2);
}

const flags = destination(registry);
const folder = mkdtempSync(join(tmpdir(), 'raft-release-'));
try {
  packAll(folder);
  for (const manifest of new Set(packages.flatMap(afterDependencies))) {
    const version = `${manifest.name}@${manifest.version}`;
    // This command fails if the package has never been published to the registry.
    const { stdout } = spawnSync('npm', ['view', version, 'version', ...flags], { encoding: 'utf8', env: environment });
    if (stdout?.trim() === manifest.version) continue;
    send(join(folder, tarballName(manifest)), flags);
    console.log(`published ${version}`);
  }
  execFileSync('pnpm', ['changeset', 'tag'], { cwd: root, stdio: 'inherit' });
} finally {
  rmSync(folder, { recursive: true });
}

/**
 * Orders a package after its dependencies, so that everything published is installable even if a release is interrupted.
 * @param {(typeof packages)[number]} entry
 * @returns {import('./packages.mjs').Manifest[]}
 */
function afterDependencies({ manifest }) {
  const needed = packages.filter((other) => other.manifest.name in (manifest.dependencies ?? {}));
  return [...needed.flatMap(afterDependencies), manifest];
}
