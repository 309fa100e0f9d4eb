// A PostgreSQL primary and two standbys on loopback, from Debian's packages.
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, existsSync, mkdtempSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from './flags.mjs';
import { connectPostgres } from './postgres-client.mjs';
import { freeAddresses, track, waitFor } from './processes.mjs';

const versions = '/usr/lib/postgresql';
/** The programs of the newest installed server. */
const programs = (existsSync(versions) ? readdirSync(versions) : [])
  .toSorted((a, b) => Number(b) - Number(a))
  .map((version) => join(versions, version, 'bin'))
  .find((directory) => existsSync(join(directory, 'postgres')));

export const hasPostgres = () => programs !== undefined;

/** Call this before measuring anything, so that a missing PostgreSQL does not waste a run. */
export function requirePostgres() {
  if (programs === undefined) throw new UsageError('--postgres requires the Debian package postgresql');
  return programs;
}

/**
 * Like a Raft cluster of three, it commits once two servers have synced the change. All other settings are the defaults.
 * @param {string} parent
 */
export async function startPostgres(parent) {
  const cwd = mkdtempSync(join(parent, 'postgres-'));
  const options = { cwd, ...unprivilegedOwner(parent, cwd) };
  /** @type {(program: string, ...args: string[]) => unknown} */
  const run = (program, ...args) => execFileSync(join(requirePostgres(), program), args, { ...options, stdio: 'pipe' });
  const addresses = await freeAddresses(3);
  const [primary, ...standbys] = addresses.map((address) => {
    const [host, port] = address.split(':');
    return { data: ['-D', port], address: ['-h', host, '-p', port] };
  });
  /** @param {typeof primary} server */
  function start({ data, address }) {
    const settings = ['-k', '', '-c', 'synchronous_standby_names=ANY 1 (*)', '-c', 'log_min_messages=panic'];
    const args = [...data, ...address, ...settings];
    return track(
      spawn(join(requirePostgres(), 'postgres'), args, { ...options, stdio: ['ignore', 'ignore', 'inherit'] }),
    );
  }

  run('initdb', ...primary.data, '--auth=trust', '--username=postgres', '--no-locale');
  const servers = [start(primary)];
  await waitFor(
    'PostgreSQL',
    async () => spawnSync(join(requirePostgres(), 'pg_isready'), primary.address).status === 0,
  );
  for (const standby of standbys) {
    run('pg_basebackup', ...standby.data, ...primary.address, '--username=postgres', '--checkpoint=fast', '-R');
    servers.push(start(standby));
  }
  const connection = await connectPostgres(addresses[0]);
  const synchronous = "select count(*) from pg_stat_replication where sync_state = 'quorum'";
  await waitFor('the standbys', async () => Number(await connection.query(synchronous)) === standbys.length);
  connection.close();

  return {
    target: { postgres: addresses[0] },
    async stop() {
      // Unlike SIGKILL, an immediate shutdown releases the shared memory.
      for (const server of servers.toReversed()) if (server.kill('SIGQUIT')) await once(server, 'exit');
    },
  };
}

/**
 * PostgreSQL refuses to run as root, so root hands the directory to the user that the package creates.
 * @type {(parent: string, directory: string) => { uid?: number, gid?: number }}
 */
function unprivilegedOwner(parent, directory) {
  if (process.getuid?.() !== 0) return {};
  const [uid, gid] = ['-u', '-g'].map((flag) => Number(execFileSync('id', [flag, 'postgres'], { encoding: 'utf8' })));
  chmodSync(parent, 0o711);
  chownSync(directory, uid, gid);
  return { uid, gid };
}
