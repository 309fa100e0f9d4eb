import { execFile, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);
const imageBytes = 400 * 1024 * 1024;

/** A loop-mounted file system that can be shut down to simulate a power failure. */
export interface LoopDisk {
  /** The mount point. */
  readonly path: string;
  /**
   * Shuts the file system down: every later call fails, and data that was not fsynced is lost. Ignore acknowledgments
   * that arrive during this call, because an in-flight fdatasync may return 0 on XFS even though its data is lost. (A
   * plain append loop saw this in 9 of 60 shutdowns, and never for an fdatasync that had already returned.) A real
   * machine without power would not acknowledge anything.
   */
  cutPower: () => Promise<void>;
  /** Mounts the file system again after a cut. */
  restorePower: () => Promise<void>;
  remove: () => void;
}

/** Creates and mounts the file system. Returns a skip reason instead if this machine cannot mount one. */
export function makeLoopDisk(kind: 'xfs' | 'ext4'): LoopDisk | string {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'requires root on Linux to mount a file system';
  const mkfs = `mkfs.${kind}`;
  for (const program of [mkfs, 'xfs_io', 'mount', 'umount']) {
    if (spawnSync(program, ['--version']).error) return `needs ${program} (Debian: xfsprogs, mount)`;
  }
  const root = mkdtempSync(join(tmpdir(), 'raft-power-'));
  const path = join(root, 'mount');
  let image = join(root, 'image-0');
  let images = 1;
  writeFileSync(image, '');
  truncateSync(image, imageBytes);
  mkdirSync(path);
  const made = spawnSync(mkfs, ['-q', image], { encoding: 'utf8' });
  const mounted = made.status === 0 ? spawnSync('mount', ['-o', 'loop', image, path], { encoding: 'utf8' }) : made;
  if (mounted.status !== 0) {
    rmSync(root, { recursive: true });
    return `needs a loop device and a kernel with ${kind}: ${mounted.stderr.trim()}`;
  }
  return {
    path,
    async cutPower() {
      await run('xfs_io', ['-x', '-c', 'shutdown', path]);
    },
    async restorePower() {
      await unmount(path);
      if (await isInUse(image)) {
        const copy = join(root, `image-${images++}`);
        await run('cp', ['--sparse=always', image, copy]);
        rmSync(image);
        image = copy;
      }
      // The file system of any earlier image may still be alive, and it has the same UUID.
      await run('mount', ['-o', kind === 'xfs' ? 'loop,nouuid' : 'loop', image, path]);
    },
    remove() {
      spawnSync('umount', ['-l', path]);
      rmSync(root, { recursive: true });
    },
  };
}

/**
 * Returns whether the image is still attached to a loop device. A process that creates a mount namespace inherits every
 * mount, which keeps the shut-down file system alive after it is unmounted here. Remounting the same image would then
 * return that file system, and every call would fail with EIO. The caller mounts a copy of the image instead.
 */
async function isInUse(image: string): Promise<boolean> {
  const { stdout } = await run('losetup', ['--associated', image]);
  return stdout !== '';
}

/**
 * Unmounts with retries, because other applications such as indexers may briefly use a new file system. A file that
 * this process leaked keeps it busy permanently, so the unmount eventually fails.
 */
async function unmount(path: string): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      await run('umount', [path]);
      return;
    } catch (error) {
      if (tries === 20) throw error;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
}
