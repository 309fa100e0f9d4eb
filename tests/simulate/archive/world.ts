import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { acceptCluster, archive, type ArchiveOptions } from '@raft/archive';
import type { Logger } from '@raft/core';
import { until } from '../../support/until.js';
import { define, type Definition, drawOperation, MARKED_KEY, type Operation, type Releases } from './application.js';
import { type Client, type Cluster, JoinedCluster, NodeCluster } from './cluster.js';
import { Consumer } from './consumer.js';
import { Disk } from './disk.js';
import type { Draw } from './draw.js';
import { describe } from './feed-check.js';
import { BEGINNING, END, type Loss, Model, type Position, type Selection } from './model.js';
import { codeOf, Reader } from './reader.js';

export interface Plan extends Releases {
  readonly servers: '1 node' | '3 nodes' | 'joinCluster';
  /** More than 1,000 make differences of several events. */
  readonly bulkRows: number;
  readonly passesDefinition: boolean;
}

export interface ArchiverOptions extends Omit<ArchiveOptions, 'signal' | 'logger'> {
  /** Calls `acceptCluster` instead of `archive`. */
  readonly accepts?: boolean;
  /** Another archive than the one that the consumers follow. */
  readonly directory?: string;
}

interface Archiver {
  readonly stop: AbortController;
  /** Resolves with the error, if there is one. */
  readonly ended: Promise<unknown>;
  hasEnded: boolean;
}

export function drawSelection(draw: Draw, { passesDefinition }: Plan): Selection {
  // Without the definition, a reader rejects a table that was removed before the oldest backup.
  const tables = passesDefinition ? ['memos', 'notes', 'drafts'] : ['memos'];
  return draw.pick([{ tables }, { tables: ['users'] }, { key: MARKED_KEY }, { tables: ['users'], key: MARKED_KEY }]);
}

/** The cluster with its callers, the archiver and the consumers. It tells the model what they do. */
export class World {
  readonly plan: Plan;
  /** Replaced for each step, because the timing can change how much a step draws. */
  draw: Draw;
  readonly root: string;
  readonly port: number;
  readonly model: Model;
  readonly cluster: Cluster;
  readonly disk: Disk;
  readonly reader: Reader;
  readonly consumers: readonly Consumer[];
  readonly counts: Map<string, number> = new Map();
  /** The steps and the warnings, for the report of a failure. */
  readonly trace: string[] = [];
  /** The archive is known to have everything up to here, except for the model's losses. */
  saved: Position = BEGINNING;
  /** The highest time that the cluster has shown since its clock last made a large step back. */
  highestTime = 0;
  /** Lets the table `notes` become empty. */
  avoidsNotes = false;
  readonly #operations: Draw;
  #client: Client | undefined;
  #archiver: Archiver | undefined;
  #openLoss: Loss | undefined;

  /** `port` and the next one must be free. */
  constructor(plan: Plan, draw: Draw, root: string, port: number) {
    this.port = port;
    this.plan = plan;
    this.draw = draw;
    this.root = root;
    this.model = new Model(plan);
    this.cluster =
      plan.servers === 'joinCluster'
        ? new JoinedCluster(this.logger, join(root, 'member'), port)
        : new NodeCluster(plan.servers === '1 node' ? 1 : 3, this.logger, this.model.indexes);
    this.disk = new Disk(join(root, 'archive'), draw.fork());
    this.reader = new Reader(join(root, 'archive'), plan.passesDefinition ? this.definition() : undefined);
    this.consumers = [{}, drawSelection(draw, plan)].map(
      (selection) => new Consumer(this.reader, this.model, selection, draw.fork(), this.count),
    );
    this.#operations = draw.fork();
  }

  readonly logger: Logger = (level, message, fields) => {
    if (level === 'warn' || level === 'error' || String(fields?.['event']).startsWith('archive'))
      this.note(`  ${message}`);
  };

  readonly count = (name: string): void => void this.counts.set(name, (this.counts.get(name) ?? 0) + 1);

  note(text: string): void {
    this.trace.push(`${this.cluster.now()} at ${this.model.position.index}: ${text}`);
  }

  /** By default, the last version. */
  definition(version: number = this.plan.migrations.length + 1): Definition {
    return define(this.plan, version, this.model.runs);
  }

  // The callers

  get client(): Client {
    return (this.#client ??= this.cluster.connect('caller', this.definition(this.model.history.version), 60_000));
  }

  /** The session of the callers does not survive a change of history. */
  disconnect(): void {
    this.#client?.close();
    this.#client = undefined;
  }

  async call(operation: Operation): Promise<void> {
    const { client } = this;
    try {
      const result = await client.propose(['run', operation]);
      // This cluster has only one caller, and no faults that would make it retry.
      if (this.cluster instanceof JoinedCluster)
        this.model.indexes.set(Number(result.split('#')[1]), client.lastWriteIndex);
    } catch (error) {
      if (operation[0] !== 'fail' || codeOf(error) !== 'RAFT_COMMAND_REJECTED') throw error;
    }
  }

  async #callRandomly(): Promise<void> {
    const operation = drawOperation(this.#operations);
    if (operation[0] !== 'note' || !this.avoidsNotes) await this.call(operation);
  }

  /** Makes some calls, and updates the model. */
  async write(): Promise<void> {
    for (let left = this.draw.integer(3, 15); left > 0; left--) await this.#callRandomly();
    await this.settle();
  }

  /** Makes calls while `action` runs. */
  async underLoad(action: () => Promise<unknown>): Promise<void> {
    let isDone = false;
    const callers = Array.from({ length: this.cluster instanceof JoinedCluster ? 1 : 3 }, async () => {
      // The limit keeps a run small on a slow machine.
      for (let left = 60; left > 0 && !isDone; left--) {
        await this.#callRandomly();
        await sleep(this.#operations.pick([0, 0, 10, 40]));
      }
    });
    await Promise.all([action().finally(() => (isDone = true)), ...callers]);
    await this.settle();
  }

  /** Makes a last call, and adds all committed calls to the model. No other call may be pending. */
  async settle(operation: Operation = ['nothing', '', 0]): Promise<void> {
    await this.call(operation);
    this.model.commitThrough(await this.client.read(['head']));
    this.highestTime = Math.max(this.highestTime, this.cluster.now());
  }

  get lastIndex(): number {
    return Math.max(...this.cluster.nodes.map((node) => node.status().lastIndex));
  }

  // The archiver

  get isArchiving(): boolean {
    return this.#archiver !== undefined;
  }

  startArchiver({ accepts = false, directory = this.reader.directory, ...options }: ArchiverOptions = {}): Archiver {
    assert(this.#archiver === undefined);
    this.note(`start the archiver with ${describe({ ...options, ...(accepts && { accepts }) })}`);
    const client = this.cluster.connect('archiver', this.definition());
    const stop = new AbortController();
    const running = accepts
      ? acceptCluster(client, directory)
      : archive(client, directory, { ...options, signal: stop.signal, logger: this.logger });
    const ended = running
      .catch((error: unknown) => error)
      .finally(() => {
        client.close();
        archiver.hasEnded = true;
      });
    const archiver: Archiver = { stop, ended, hasEnded: false };
    return (this.#archiver = archiver);
  }

  /** Resolves with the error with which the archiver ends, if any. */
  async archiverResult(): Promise<unknown> {
    const archiver = this.#archiver;
    await until(() => archiver?.hasEnded !== false, 'the archiver to end');
    this.#archiver = undefined;
    return archiver?.ended;
  }

  async stopArchiver(): Promise<void> {
    this.#archiver?.stop.abort();
    assert.ifError(await this.archiverResult());
  }

  /** Runs the archiver to its end, and resolves with its error. It does not retry, so an election can make it fail. */
  async runOnce(options: ArchiverOptions = {}): Promise<unknown> {
    const terms = (): string => this.cluster.nodes.map((node) => node.status().term).join();
    for (let attempt = 1; ; attempt++) {
      await this.cluster.leader();
      const before = terms();
      this.startArchiver({ ...options, once: true });
      const error = await this.archiverResult();
      if (error === undefined || terms() === before || attempt === 5) return error;
    }
  }

  /** Kills the archiver at one of its next file operations, unless it ends first. */
  async crashArchiver(options: ArchiverOptions, isInAppend = false): Promise<void> {
    const [operations, losesPower] = [this.draw.integer(0, this.isArchiving ? 3 : 16), this.draw.chance(0.6)];
    const archiver = this.#archiver ?? this.startArchiver(options);
    if (isInAppend) this.disk.crashInAppend(() => archiver.stop.abort());
    else this.disk.crashAfter(operations, () => archiver.stop.abort());
    const error = await this.archiverResult();
    if (this.disk.hasCrashed) this.count('archiver crash');
    else assert.ifError(error);
    this.note(`crash ${isInAppend ? 'in an append' : `after ${operations} operations`}: ${this.disk.hasCrashed}`);
    this.disk.recover();
    if (losesPower) await this.losePower();
    // Readers must not depend on the archiver's next start.
    if (this.model.startsBy !== END) assert.ifError((await this.reader.events({ key: MARKED_KEY })).error);
  }

  /** The consumers are on the same machine, and may have stored events that the archive loses. */
  async losePower(): Promise<void> {
    await Promise.all(this.consumers.map((consumer) => consumer.stop()));
    const hasLost = this.disk.losePower();
    if (hasLost) this.count('torn write');
    this.note(`power loss, with lost writes: ${hasLost}`);
    if (this.model.startsBy !== END) for (const consumer of this.consumers) consumer.start();
  }

  /** From now until the archive has caught up, the calls after `saved` may be lost. */
  allowLoss(): void {
    if (this.#openLoss === undefined) this.model.losses.push((this.#openLoss = { from: this.saved, to: END }));
  }

  /** Requires the archive to reach the last call, with a running archiver or with `once`. */
  async catchUp(): Promise<void> {
    const { model } = this;
    const { index } = model.position;
    let status: unknown;
    const hasCaughtUp = async (): Promise<boolean> => {
      try {
        const { ranges } = (status = await this.reader.status());
        return (ranges.at(-1)?.until.index ?? 0) >= index;
      } catch (error) {
        // The first backup may be unfinished.
        if (model.startsBy !== END) throw error;
        return false;
      }
    };
    if (this.#archiver === undefined) {
      assert.ifError(await this.runOnce());
      await this.losePower();
      assert(await hasCaughtUp(), `"once" has not saved index ${index}: ${describe(status)}`);
    }
    for (const end = performance.now() + 60_000; !(await hasCaughtUp()); await sleep(20)) {
      assert(performance.now() < end, `the archive has not reached index ${index}: ${describe(status)}`);
      if (this.#archiver?.hasEnded) assert.fail(`the archiver has ended: ${describe(await this.#archiver.ended)}`);
    }
    this.disk.writeBack();
    this.saved = model.position;
    const end = { history: this.saved.history, index: this.lastIndex };
    if (this.#openLoss !== undefined) this.#openLoss.to = end;
    this.#openLoss = undefined;
    if (model.startsBy === END) model.startsBy = end;
  }

  async close(): Promise<void> {
    this.#archiver?.stop.abort();
    this.disconnect();
    await Promise.all([this.#archiver?.ended, ...this.consumers.map((consumer) => consumer.stop())]);
    await this.cluster.stop(this.cluster.ids, true);
  }
}
