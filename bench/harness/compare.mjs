// `--against`: the builds to compare, and whether a difference between them is more than noise.
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { buildEarlier, isCommit } from '../../scripts/earlier.mjs';
import { text, UsageError } from './flags.mjs';
import { isBuilt, root } from './processes.mjs';
import { median } from './report.mjs';

export const againstFlag = text(
  'COMMIT,DIRECTORY',
  'compare with commits or built checkouts, and with a control that runs this build again',
);

export const againstWithoutControlFlag = { ...againstFlag, description: 'compare with commits or built checkouts' };

/**
 * Returns the checkouts by name: `this` and, with `--against`, an optional `control` followed by the others.
 * @param {string | undefined} against
 * @param {string} directory Commits are built here.
 */
export function checkoutsOf(against, directory, { control = true } = {}) {
  const checkouts = new Map([['this', root]]);
  if (against === undefined) return checkouts;
  const names = against.split(',');
  for (const name of names) {
    if ((name !== '' && isBuilt(name)) || isCommit(name)) continue;
    throw new UsageError(existsSync(name) ? `${name} is not a built checkout` : `commit ${name} is not in this clone`);
  }
  if (control) checkouts.set('control', root);
  for (const [at, name] of names.entries()) {
    const checkout = isBuilt(name) ? resolve(name) : join(directory, `against-${at}`);
    if (!isBuilt(name)) {
      console.error(`building ${name}`);
      buildEarlier(name, checkout);
    }
    checkouts.set(name, checkout);
  }
  return checkouts;
}

/**
 * Starts each round with a different subject, so that none of them always runs first or in the middle.
 * @type {<T>(subjects: T[], round: number) => T[]}
 */
export const rotated = (subjects, round) => subjects.map((_, at) => subjects[(at + round) % subjects.length]);

/** @type {(dividends: number[], divisors: number[]) => number[]} */
export const pairedRatios = (dividends, divisors) =>
  dividends.map((value, round) => (value === divisors[round] ? 1 : value / divisors[round]));

/** @param {number} ratio */
const factorOf = (ratio) => Math.max(ratio, 1 / ratio);

/**
 * The control's spread is the largest factor by which it differed from this build in any round.
 * @type {(own: number[], control: number[]) => number}
 */
const spreadOf = (own, control) => Math.max(...pairedRatios(own, control).map(factorOf));

/**
 * Describes how this build differs from another one. Each array has one sample per round.
 * @type {(own: number[], control: number[], other: number[]) => 'noise' | 'higher' | 'lower'}
 */
export function differenceOf(own, control, other) {
  const ratio = median(pairedRatios(own, other));
  if (factorOf(ratio) <= spreadOf(own, control)) return 'noise';
  return ratio > 1 ? 'higher' : 'lower';
}

/** @type {(own: number[], control: number[]) => string} */
export const formatSpread = (own, control) => `±${Math.round(100 * (spreadOf(own, control) - 1))}%`;

/**
 * Returns the columns of one figure: each build's median, the control's spread, and how this build differs.
 * @param {Record<string, number[] | undefined>} samples By the names of {@link checkoutsOf}.
 */
export function comparisonOf({ this: own = [], control, ...others }) {
  /** @type {import('./report.mjs').Row} */
  const row = { this: median(own) };
  if (control === undefined) return row;
  row.control = median(control);
  if (Number.isFinite(spreadOf(own, control))) row.spread = formatSpread(own, control);
  for (const [name, other] of Object.entries(others)) {
    if (other === undefined) continue;
    const suffix = Object.keys(others).length > 1 ? `, ${name}` : '';
    row[name] = median(other);
    row[`ratio${suffix}`] = [median(pairedRatios(own, other))].find(Number.isFinite);
    row[`difference${suffix}`] = differenceOf(own, control, other);
  }
  return row;
}
