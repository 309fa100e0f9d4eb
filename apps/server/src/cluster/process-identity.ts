import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** Identifies a process even if its PID is later reused. */
export interface ProcessIdentity {
  readonly pid: number;
  /** When the process started, in the format of the operating system. */
  readonly started: string;
  /** Identifies the process where its start time is not available. See `stop-socket.ts`. */
  readonly socket?: string;
}

/** Returns undefined if the process is not running, or if the system does not report start times. */
export function identify(pid: number): ProcessIdentity | undefined {
  // The `ps` of Git for Windows numbers processes differently.
  if (process.platform === 'win32') return undefined;
  const started = process.platform === 'linux' ? startedOnLinux(pid) : startedByPs(pid);
  return started === undefined ? undefined : { pid, started };
}

/** Returns the identity to record for a process that listens on `socket`, if there is one. */
export function identityOf(pid: number, socket: string | undefined): ProcessIdentity {
  return socket === undefined ? (identify(pid) ?? { pid, started: '' }) : { pid, started: '', socket };
}

/** Whether the identified process still runs. */
export function isRunning({ pid, started }: ProcessIdentity): boolean {
  return identify(pid)?.started === started;
}

/** Sends a signal to the identified process only. Returns false if it has ended. */
export function signal(known: ProcessIdentity, name: NodeJS.Signals): boolean {
  return isRunning(known) && sendSignal(known.pid, name);
}

/** Signals whichever process has this PID. Returns false if there is none. Signal 0 only checks that. */
export function sendSignal(pid: number, name: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return false;
    throw error;
  }
}

/** Returns the start time in ticks since boot, plus the boot ID, because the tick count resets on reboot. */
function startedOnLinux(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The name in parentheses may contain anything. After it come the state (field 3) and, 19 fields later, the start
    // time.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    if (fields[0] === 'Z' || fields[0] === 'X') return undefined;
    return `${readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()} ${fields[19]}`;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ESRCH') return undefined;
    throw error;
  }
}

/** Returns the start time in UTC and English: `ps` uses the time zone and language of its environment. */
export function startedByPs(pid: number): string | undefined {
  try {
    const [state, ...started] = execFileSync('ps', ['-o', 'stat=,lstart=', '-p', String(pid)], {
      encoding: 'utf8',
      env: { ...process.env, TZ: 'UTC', LC_ALL: 'C' },
    })
      .trim()
      .split(/\s+/);
    if (state === undefined || state === '' || state.startsWith('Z')) return undefined;
    return `${started.join(' ')} UTC`;
  } catch {
    // `ps` fails if there is no such process.
    return undefined;
  }
}
