import { copyFile, cp, mkdir, symlink } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { writeLib } from '../../scripts/lib-copy.mjs';
import { packages } from '../../scripts/packages.mjs';
import { read, root } from '../repo/files.js';

const { name, dependencies } = JSON.parse(read('package.json')) as { name: string; dependencies: object };

/**
 * Gives the project in `folder` the libraries that the tarballs provide, and their dependencies. It copies each built
 * package, because packing takes a minute. `others` names further packages that the project needs.
 */
export async function installFromBuild(folder: string, others: readonly string[] = []): Promise<void> {
  const modules = join(folder, 'node_modules');
  const filter = (path: string): boolean => !['node_modules', 'src', 'test'].includes(basename(path));
  for (const { folder: source, manifest } of packages)
    if (manifest.name.startsWith('@raft/')) await cp(source, join(modules, manifest.name), { recursive: true, filter });
  for (const dependency of new Set([...Object.keys(dependencies), ...others])) {
    await mkdir(dirname(join(modules, dependency)), { recursive: true });
    await symlink(join(root, 'node_modules', dependency), join(modules, dependency));
  }
}

/** Adds the package that the install from Git provides, without its dependencies. */
export async function installRootPackage(folder: string): Promise<void> {
  writeLib(join(folder, 'node_modules', name, 'lib'));
  await copyFile(join(root, 'package.json'), join(folder, 'node_modules', name, 'package.json'));
}
