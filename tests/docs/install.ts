import { copyFile, mkdir, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { writeLib } from '../../scripts/lib-copy.mjs';
import { read, root } from '../repo/files.js';

/**
 * Gives the project in `folder` what the README's install from Git provides: the root package with its `lib`, and its
 * dependencies. It reuses the build in each package's `dist`, because a real install takes a minute.
 * `others` names further packages that the project needs.
 */
export async function installFromBuild(folder: string, others: readonly string[] = []): Promise<void> {
  const { name, dependencies } = JSON.parse(read('package.json')) as { name: string; dependencies: object };
  const modules = join(folder, 'node_modules');
  writeLib(join(modules, name, 'lib'));
  await copyFile(join(root, 'package.json'), join(modules, name, 'package.json'));
  for (const dependency of new Set([...Object.keys(dependencies), ...others])) {
    await mkdir(dirname(join(modules, dependency)), { recursive: true });
    await symlink(join(root, 'node_modules', dependency), join(modules, dependency));
  }
}
