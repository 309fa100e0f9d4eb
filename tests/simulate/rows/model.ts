import { CommandRejectedError } from '@raft/core';
import type { Applied, LogIndex, Term } from '@raft/core';
import { tagOf, untagged } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';
import { must } from '../../../packages/testkit/src/simulator/shared/violation.js';
import { noSnapshots, PlainTable } from '../tables/model.js';
import { migrateOrder } from '../tables/shop.js';
import type { Order, Row } from '../tables/shop.js';
import { MAX_STEP_BACK_MS, parse } from '../versions/model.js';
import type { Reference } from '../../../packages/testkit/src/simulator/versions/replay.js';
import { PlainMembers, Violated } from './club-model.js';
import { commands, MAX_ENTRY_BYTES, refund, show } from './market.js';
import type { Environment, MarketArguments, Plan, Release, Wallet } from './market.js';

/** The input of one run of a command on a leader. */
export interface LeaderRun {
  /** The call, with its tag. */
  readonly command: Uint8Array;
  readonly release: Release;
  readonly luck: number;
}

export const modelSituations = [
  'switchesToRows',
  'switchesToCommands',
  'rejectionsLogged',
  'oversizedChanges',
  'largeRowsPatched',
  'alarmsLogged',
] as const;

export const constraintSituations = [
  'duplicateKeysRejected',
  'duplicateValuesRejected',
  'invalidRowsRejected',
  'olderDuplicatesKept',
  'duplicatesReported',
] as const;

const rejections: Readonly<Record<string, (typeof constraintSituations)[number]>> = {
  RAFT_DUPLICATE_KEY: 'duplicateKeysRejected',
  RAFT_DUPLICATE_VALUE: 'duplicateValuesRejected',
  RAFT_INVALID_ROW: 'invalidRowsRejected',
};

interface Observations {
  runAt(term: Term, index: LogIndex): LeaderRun | undefined;
  /** Only used for the text of an error. */
  resultAt(index: LogIndex): unknown;
  saw(situation: (typeof modelSituations | typeof constraintSituations)[number] | 'unknownCommands'): void;
}

/** Returns a copy of the tables, or empty ones. */
function tablesOf(old?: Tables): Tables {
  return {
    wallets: new PlainTable(old?.wallets, (wallet) => ({ ...wallet, history: [...wallet.history] })),
    orders: new PlainTable(old?.orders),
    members: new PlainMembers(old?.members),
    notes1: new PlainTable(old?.notes1),
    notes2: new PlainTable(old?.notes2),
    notes3: new PlainTable(old?.notes3),
  };
}

type Tables = { wallets: PlainTable<Wallet>; orders: PlainTable<Order>; members: PlainMembers } & Record<
  `notes${1 | 2 | 3}`,
  PlainTable<Row>
>;

/**
 * The market on one machine, without `defineTables`. It never decodes a row entry. Instead, it runs the call again on the committed
 * state, with the fee and the luck of the leader that appended the entry. So a leader that has run it on any other state is found out.
 */
export function createModel({ rowVersions }: Plan, { resultAt, runAt, saw }: Observations): Reference {
  let db = tablesOf();
  let [version, now] = [0, 0];

  function refusal(index: LogIndex, code: string): CommandRejectedError {
    const result = resultAt(index);
    const isExpected = result instanceof CommandRejectedError && Object(result.cause).code === code;
    return isExpected ? result : new CommandRejectedError(`an error with the code ${code}`);
  }

  function alarm(environment: Environment, id: string): void {
    const key = id.slice('orders/'.length);
    const order = db.orders.get(key);
    if (order === undefined || order.payBy > now) return;
    refund(environment, db, order, key);
    if (rowVersions.includes(version)) saw('alarmsLogged');
  }

  function execute({ command, index, term }: Applied<Uint8Array>): unknown {
    const run = rowVersions.includes(version) ? runAt(term, index) : undefined;
    must(
      !rowVersions.includes(version) || (run !== undefined && tagOf(run.command) === tagOf(command)),
      () => `the command at ${index} is applied, but the leader of term ${term} has not run it`,
    );
    const [name, ...args] = parse(untagged(run?.command ?? command)) as unknown as [string, ...MarketArguments];
    const isStrict = run?.release.isStrict === true;
    const environment = { now, isStrict, index: 'byAmount', fee: run?.release.fee ?? 0, luck: run?.luck ?? now };
    if (name === '$alarm') return alarm(environment, args[0]);
    if (name === `note${run?.release.version}` && !run!.release.hasNotes) {
      saw('unknownCommands');
      return refusal(index, 'RAFT_COMMAND_VERSION');
    }
    const copy = tablesOf(db);
    try {
      const result = commands[name]!(environment, copy, ...args);
      const isLarge = (copy.wallets.get(args[0])?.text.length ?? 0) >= MAX_ENTRY_BYTES;
      if (run !== undefined && isLarge && name === 'inflate') {
        saw('oversizedChanges');
        return refusal(index, 'RAFT_INVALID_ARGUMENT');
      }
      if (run !== undefined && isLarge && name === 'deposit') saw('largeRowsPatched');
      if (isStrict) copy.members.check(db.members);
      if (isStrict && copy.members.hasDuplicates) saw('olderDuplicatesKept');
      db = copy;
      return result;
    } catch (error) {
      if (run !== undefined) saw('rejectionsLogged');
      if (error instanceof Violated) saw(rejections[error.code]!);
      return refusal(index, Object(error).code);
    }
  }

  return {
    machine: {
      apply: (entries) => entries.map((entry) => ({ index: entry.index, result: execute(entry) })),
      query: (query) => show(db, 'byAmount', (query as string[])[1]!),
      snapshot: noSnapshots,
      restore: noSnapshots,
    },
    recordTime(_index, time) {
      if (time > now || time < now - MAX_STEP_BACK_MS) now = time;
    },
    switchTo(_index, target) {
      if (version > 0 && rowVersions.includes(version) !== rowVersions.includes(target))
        saw(rowVersions.includes(target) ? 'switchesToRows' : 'switchesToCommands');
      if (version < 2 && target >= 2) for (const [key, old] of db.orders.rows) db.orders.set(key, migrateOrder(old));
      version = Math.max(version, target);
    },
  };
}
