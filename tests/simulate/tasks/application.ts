import { contextOf, defineTables, table } from '@raft/core';
import type { Database } from '@raft/core';
import { defineTasks, task } from '@raft/tasks';
import type { FollowUps, Sync, Synced, TaskRow, Tasks } from '@raft/tasks';

/** Release 2 adds the kind `charge`, release 3 fixes the follow-ups, and release 4 is a new version. */
export const FIRST_OF_VERSION_2 = 4;
const FIRST_WITH_CHARGE = 2;
const FIRST_WITH_FIX = 3;

export const ATTEMPTS = 3;
export const TIMEOUT_MS = 2000;

/** What the handler of a task does. See `Worker`. */
export type Behavior =
  | 'succeeds'
  | 'slow'
  | 'hangs'
  | 'flaky'
  | 'throttled'
  | 'fails'
  | 'fatal'
  | 'unstorable'
  | 'huge'
  | 'chains'
  | 'freezes'
  | 'poison';

/** The payload of a task. Its name is unique. */
export interface Job {
  readonly name: string;
  readonly kind: 'mail' | 'charge';
  readonly behavior: Behavior;
  readonly hitsBug?: boolean | undefined;
  readonly delayMs?: number | undefined;
  readonly serialKey?: string | undefined;
  readonly dedupeKey?: string | undefined;
}

/** Names the claim whose handler has returned it. */
export type Receipt = { readonly claim: number };

/** Something that a command or an alarm has done on a leader. It may never commit. */
export type Event =
  | { readonly type: 'enqueue'; readonly id: string; readonly job: Job }
  | { readonly type: 'cancel'; readonly id: string; readonly isDeleted: boolean }
  | { readonly type: 'redrive'; readonly id: string }
  | { readonly type: 'done'; readonly name: string; readonly claim: number | undefined }
  | { readonly type: 'dead'; readonly name: string; readonly error: string }
  // The two halves of `syncTasks`. Its follow-ups come between them.
  | { readonly type: 'call'; readonly call: Sync }
  | { readonly type: 'response'; readonly call: Sync; readonly response: Synced }
  | { readonly type: 'alarm'; readonly id: string };

export interface Recorder {
  /** Returns the number of the history that consists of the history `head` and the event. */
  record(head: number, event: Event, now: number): number;
  count(situation: string): void;
}

const settings = { attempts: ATTEMPTS, backoffMs: { min: 50, max: 400 }, timeoutMs: TIMEOUT_MS };
const kinds = { mail: task<Job, Receipt>(settings), charge: task<Job, Receipt>(settings) };
const own = { journal: table<{ head: number }>() };
type Db = Database<typeof own> & { readonly tasks: { insert: unknown; get(id: string): TaskRow | undefined } };

/** The properties of `all` for the kinds that this release has. */
export const forKinds = <All extends { mail: unknown; charge: unknown }>(release: number, all: All): All =>
  release >= FIRST_WITH_CHARGE ? all : ({ mail: all.mail } as All);

export const tasksOf = (release: number): Tasks<typeof kinds> => defineTasks(forKinds(release, kinds));

/** Besides its tasks, the application stores only the number of its history, which every command extends and returns. */
function definitionOf(release: number, recorder: Recorder, version: object) {
  const tasks = tasksOf(release);
  const headOf = (db: { readonly journal: Pick<Db['journal'], 'get'> }): number => db.journal.get('')?.head ?? 0;

  function record(db: Db, event: Event): { head: number } {
    const head = recorder.record(headOf(db), event, contextOf(db).now);
    db.journal.set('', { head });
    return { head };
  }

  function enqueue(db: Db, job: Job): { head: number; id: string } {
    const { dedupeKey, delayMs, kind, serialKey } = job;
    const id = tasks.enqueue(db, kind, job, { runAt: delayMs && contextOf(db).now + delayMs, serialKey, dedupeKey });
    return { ...record(db, { type: 'enqueue', id, job }), id };
  }

  function hitBug({ hitsBug }: Job): void {
    if (hitsBug !== true || release >= FIRST_WITH_FIX) return;
    recorder.count('followUpsThrew');
    throw new Error('a bug in a follow-up');
  }

  const followUps: FollowUps<typeof kinds, Db>['mail'] = {
    done(db, job, receipt) {
      const isLost = job.behavior === 'unstorable' || job.behavior === 'huge';
      record(db, { type: 'done', name: job.name, claim: isLost ? undefined : receipt.claim });
      if (job.behavior === 'chains') enqueue(db, { ...job, name: `${job.name}+`, behavior: 'succeeds' });
      hitBug(job);
    },
    dead(db, job, error) {
      record(db, { type: 'dead', name: job.name, error });
      hitBug(job);
    },
  };
  const queue = tasks.queue(own, forKinds(release, { mail: followUps, charge: followUps }));

  return defineTables({
    version: 1,
    ...version,
    tables: queue.tables,
    commands: {
      syncTasks(db, call: Sync) {
        record(db, { type: 'call', call });
        const isUnknown = ({ id }: { id: string }): boolean => db.tasks.get(id)?.kind === 'charge';
        if (release < FIRST_WITH_CHARGE && call.reports.some(isUnknown)) recorder.count('reportsToLeaderWithoutKind');
        const response = queue.commands.syncTasks(db, call);
        return { ...response, ...record(db, { type: 'response', call, response }) };
      },
      enqueue: (db, job: Job) => enqueue(db, job),
      cancel: (db, id: string) => record(db, { type: 'cancel', id, isDeleted: tasks.cancel(db, id) }),
      redrive(db, id: string) {
        queue.commands.retryTasks(db, id);
        return record(db, { type: 'redrive', id });
      },
    },
    queries: {
      ...queue.queries,
      contents: (db) => ({
        head: headOf(db),
        tasks: db.tasks.all().map(({ key, row }) => ({ id: key, state: row.state, name: row.payload.name })),
        keys: db.taskKeys.count(),
      }),
    },
    alarms: {
      tasks: {
        at: queue.alarms.tasks.at,
        run(db, row, id) {
          record(db, { type: 'alarm', id });
          queue.alarms.tasks.run(db, row, id);
        },
      },
    },
  });
}

export function applicationOf(release: number, recorder: Recorder): ReturnType<typeof definitionOf> {
  if (release < FIRST_OF_VERSION_2) return definitionOf(release, recorder, {});
  const previous = applicationOf(FIRST_OF_VERSION_2 - 1, recorder);
  const migrate = (row: TaskRow): TaskRow => (recorder.count('tasksMigrated'), row);
  return definitionOf(release, recorder, { version: 2, previous, migrate: { tasks: migrate } });
}
