import type { GetManyResult, TransactionResult } from '@raft/kv';
import { must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import { canonical, textOf } from './model.js';
import type { ModelKeys } from './model.js';
import { ONCE_PREFIX } from './scene.js';
import type { TimedCommand } from './timeline.js';

/** A transaction as its client saw it, in true time. Both branches start by reading the key `name`, which is unique. */
export interface TransactionCall {
  readonly name: string;
  readonly calledAt: number;
  /** Undefined while the outcome is unknown. `result` is undefined if the client was told that nothing changed. */
  end?: { readonly at: number; readonly result: TransactionResult | undefined };
}

export interface GetManyCall {
  readonly keys: readonly string[];
  readonly calledAt: number;
  readonly returnedAt: number;
  readonly result: GetManyResult;
}

// The log is a sequential history that matches the model. It is a linearization if each call takes effect between its
// start and its end. The moment at which the first node applies a command is such a point, and it follows log order.

/** The unique name of a set or transaction, from `ClientProcess.unique`. The commands of `once` have none. */
function nameOf({ command: { set, transaction } }: TimedCommand): string | undefined {
  const name = textOf(set?.value ?? transaction?.success?.[0]?.get);
  return name === '' || name.startsWith(ONCE_PREFIX) ? undefined : name;
}

/**
 * Checks that the sets and transactions of each client were applied in call order, whatever the client was told about
 * them. Only sessions guarantee this.
 */
export function checkCallOrder(commands: readonly TimedCommand[]): void {
  const latest = new Map<string, { readonly number: number; readonly index: number }>();
  for (const timed of commands) {
    const [client, digits] = nameOf(timed)?.split('.') ?? [];
    if (client === undefined) continue;
    const number = Number(digits);
    const last = latest.get(client);
    must(
      last === undefined || last.number < number,
      () =>
        `call order: write ${number} of ${client} is applied at ${timed.index}, after write ${last?.number} at ${last?.index}`,
    );
    latest.set(client, { number, index: timed.index });
  }
}

/** Checks that each transaction was applied at most once, during its call, with the result that its client got. */
export function checkTransactions(calls: readonly TransactionCall[], commands: readonly TimedCommand[]): void {
  const applied = new Map<string, TimedCommand>();
  for (const timed of commands) {
    const name = nameOf(timed);
    if (timed.result.type !== 'transaction' || name === undefined) continue;
    must(!applied.has(name), () => `transaction ${name} is applied at ${applied.get(name)?.index} and ${timed.index}`);
    applied.set(name, timed);
  }
  for (const { name, calledAt, end } of calls) {
    if (end === undefined) continue;
    const timed = applied.get(name);
    const [found, expected] = [end.result && { type: 'transaction', ...end.result }, timed?.result].map(canonical);
    must(found === expected, () => `the client of transaction ${name} got ${found}, but the log has ${expected}`);
    must(
      timed === undefined || (calledAt <= timed.at && timed.at <= end.at),
      () => `not linearizable: transaction ${name} ran from ${calledAt} to ${end.at}, but was applied at ${timed?.at}`,
    );
  }
}

/** Checks that a retried request for a lease granted only one. */
export function checkGrants(commands: readonly TimedCommand[]): void {
  const ttls = commands.flatMap(({ command: { grantLease } }) =>
    grantLease && !grantLease.lock?.length ? [grantLease.ttlMs] : [],
  );
  must(new Set(ttls).size === ttls.length, () => `a lease is granted twice; the unique TTLs are ${ttls.join()}`);
}

/** Checks that each read returned the keys at its revision, which were also current at some moment of the call. */
export function checkReads(calls: readonly GetManyCall[], commands: readonly TimedCommand[]): void {
  for (const { keys, calledAt, returnedAt, result } of calls) {
    const found = canonical(result.items);
    const matches = (state: ModelKeys | undefined): boolean => canonical(keys.map((key) => state?.get(key))) === found;
    must(
      matches(commands.findLast(({ index }) => index <= result.revision)?.keys),
      () => `getMany of ${keys.join()} returns ${found}, which is not the state at its revision ${result.revision}`,
    );
    const before = commands.findLast(({ at }) => at < calledAt);
    const during = commands.filter(({ at }) => calledAt <= at && at <= returnedAt);
    must(
      [before, ...during].some((timed) => matches(timed?.keys)),
      () => `not linearizable: getMany of ${keys.join()} from ${calledAt} to ${returnedAt} returns ${found}`,
    );
  }
}
