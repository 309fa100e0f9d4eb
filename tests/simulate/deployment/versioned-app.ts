import type { StateMachine } from '@raft/core';
import { connect } from '@raft/service';
import { describe } from '../../../packages/testkit/src/values.js';
import type { AppClient, AppConnectOptions, HostedApp } from './app-machine.js';
import { EPOCH_MS, MAX_SKEW_MS } from './profile.js';
import type { Scene } from './scene.js';
import type { PlacedResult } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { createRelease, KEYS, NEWEST, SINCE } from '../versions/reminders.js';
import type { Box, Command, Release, Reminder } from '../versions/reminders.js';

/** The box that has the writes which `Data` checks. The alarms delete the other boxes. */
const KEPT = 'a';

interface VersionsScene extends Scene {
  readonly clockOffsetMs: number;
}

const eventsOf = (box: unknown): string[] => (box as Box).journal.map((line) => line.split('|')[0]!);

/** Runs the releases of `reminders.ts` in the deployment simulator. Healing rewrites the log, so this checks the journal. */
export class VersionedApp {
  /** The release that the platform starts. */
  release: Release;
  /** The clients use the commands up to this version. Using a command of a held release ends the hold. */
  launched: number;
  /** Whether the clients have stopped setting and moving deadlines. */
  isQuiet = false;
  readonly #scene: VersionsScene;
  readonly #rng: Rng;
  readonly #reminders = new Set<string>();

  constructor(scene: VersionsScene, rng: Rng) {
    this.#scene = scene;
    this.#rng = rng;
    this.release = { version: rng.pick([0, 0, 0, 1, 2]), isHeld: false };
    this.launched = this.release.version;
  }

  createApp(): HostedApp {
    const onAlarm = ({ id, at }: Reminder, now: number): void =>
      this.#scene.check(now >= at, () => `the reminder ${id} fires at ${now}, before ${at}`);
    const machine = createRelease(this.release, { maxLines: Infinity, onAlarm });
    return { machine, release: this.release, keys: () => eventsOf(machine.query(['show', KEPT])) };
  }

  connect(options: AppConnectOptions, release: Release = { version: NEWEST, isHeld: false }): AppClient {
    const client = connect({ ...options, stateMachine: createRelease(release, { maxLines: Infinity }) });
    const propose = async (command: Command): Promise<number> => {
      const [calledAt, offsetMs] = [this.#scene.agenda.now, this.#scene.clockOffsetMs];
      const { index, result } = (await client.propose(command)) as PlacedResult;
      this.#checkTime((result as string[]).at(-1)!, calledAt, offsetMs);
      return index;
    };
    return {
      propose: (id) => {
        const version = this.isQuiet ? 0 : Math.min(release.version, this.launched);
        if (version > 0 && this.#rng.chance(0.5)) propose(this.#drawCommand('b', `${id}b`, version)).catch(() => {});
        return propose(this.#drawCommand(KEPT, id, version));
      },
      read: async (_, limits) => eventsOf(await client.read(['show', KEPT], limits)),
      [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
    };
  }

  /** Whether all instances have the same state, in the newest version and without pending reminders. */
  isSettled(machines: readonly StateMachine<unknown>[]): boolean {
    const states = machines.map((machine) => KEYS.map((key) => machine.query(['show', key]) as Box & Release));
    const isDone = states[0]!.every(({ version, reminders }) => version === NEWEST && reminders.length === 0);
    return isDone && states.every((state) => describe(state) === describe(states[0]));
  }

  /** Each migration must have run once, and each reminder of the journal must have fired once. */
  checkJournal(machine: StateMachine<unknown>): void {
    const lines = (machine.query(['show', KEPT]) as Box).journal.map((line) => line.split('|') as [string, string]);
    const pending = new Set<string>();
    let version: number | undefined;
    for (const [event, written] of lines) {
      const isMigration = event.startsWith('migration ');
      version = version === undefined ? Number(written) : version + Number(isMigration);
      must(Number(written) === version, () => `version ${written} wrote "${event}" in version ${version}`);
      if (isMigration) this.#scene.count(`migrationsTo${version}`);
      if (this.#reminders.has(event)) pending.add(event);
      if (!event.startsWith('fired ')) continue;
      must(pending.delete(event.slice('fired '.length)), () => `"${event}", but that reminder was not pending`);
      this.#scene.count('alarmsFired');
    }
    must(pending.size === 0, () => `the reminders ${[...pending].join()} never fired`);
  }

  #drawCommand(key: Command[1], id: string, version: number): Command {
    const rng = this.#rng;
    const drawn = rng.pick(['add', 'remind', 'remind', 'postpone', key === KEPT ? 'add' : 'cancel'] as const);
    const name = SINCE[drawn] <= version ? drawn : 'add';
    if (name === 'remind') this.#reminders.add(id);
    return [name, key, id, Math.floor(rng.spread(10, name === 'remind' ? 20_000 : 500)), key !== KEPT];
  }

  /** `this.now` must be the clock of some instance during the call, in which a scenario may step all clocks. */
  #checkTime(line: string, calledAt: number, offsetAtCallMs: number): void {
    const [id, version, now] = line.split('|');
    const scene = this.#scene;
    const isTrue = [offsetAtCallMs, scene.clockOffsetMs].some((offsetMs) => {
      const at = Number(now) - EPOCH_MS - offsetMs;
      return at >= calledAt - MAX_SKEW_MS - 1 && at <= scene.agenda.now + MAX_SKEW_MS;
    });
    scene.check(version === '0' || isTrue, () => `${id} ran at ${now}, which no clock showed during the call`);
  }
}
