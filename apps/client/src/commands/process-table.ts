import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

export interface SessionMember {
  readonly pid: number;
  readonly group: number;
  /** The process has exited. In a container without an init process, nothing may ever reap it. */
  readonly isZombie: boolean;
}

/** Limits the scan on a machine that starts processes all the time. */
const maxRounds = 5;

/** Lists the processes of a session. Returns none on a system without Linux's /proc. */
export function membersOf(session: number): SessionMember[] {
  if (!hasOwnProc()) return [];
  const seen = new Set<string>();
  const members: SessionMember[] = [];
  // A process can fork and exit during the scan, so look again for processes that have appeared since.
  for (let round = 0; round < maxRounds; round++) {
    const names = readdirSync('/proc').filter((name) => /^\d+$/.test(name) && !seen.has(name));
    if (names.length === 0) break;
    for (const name of names) {
      seen.add(name);
      const member = memberOf(session, Number(name));
      if (member !== undefined) members.push(member);
    }
  }
  return members;
}

/** Returns undefined if the process is gone, hidden from this user, or in another session. */
export function memberOf(session: number, pid: number): SessionMember | undefined {
  let stat: string;
  try {
    stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
  } catch {
    return undefined;
  }
  // The name in parentheses may contain anything. The state, field 3 in proc(5), comes next.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const [state, group, ownSession, threads] = [fields[0], Number(fields[2]), Number(fields[3]), Number(fields[17])];
  // A process whose main thread has exited looks like a zombie while its other threads run.
  return ownSession === session ? { pid, group, isZombie: state === 'Z' && threads <= 1 } : undefined;
}

/** The /proc of another PID namespace has different process IDs. */
function hasOwnProc(): boolean {
  try {
    return readlinkSync('/proc/self') === String(process.pid);
  } catch {
    return false;
  }
}
