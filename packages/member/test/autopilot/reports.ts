import type { Report } from '../../src/autopilot/shared/report.js';

export const ids = ['a', 'b', 'c'];

/** The report of a running instance without a cluster, whose view is `ids`. */
export function report(id: string, rest: Partial<Report> = {}): Report {
  return {
    id,
    address: `${id}:1`,
    storeId: id,
    commandVersion: 1,
    incarnation: 1,
    sequence: 1,
    clusterUuid: '',
    hasLog: false,
    term: 0,
    leaderAddress: '',
    state: 'running',
    leaves: false,
    isUrgent: false,
    view: ids,
    viewId: 1,
    formation: null,
    confirmed: [],
    roster: null,
    isDraining: false,
    willLeave: false,
    mayReturn: false,
    hasDirectory: false,
    discovered: [],
    lastIndex: 0,
    lastTerm: 0,
    predecessor: '',
    label: '',
    zone: '',
    healedFrom: [],
    removed: [],
    backupId: 0,
    stopsFirst: true,
    ...rest,
  };
}

/** The report of an instance that has a log of `clusterUuid`, and no leader. */
export const survivor = (id: string, clusterUuid: string, rest: Partial<Report> = {}): Report =>
  report(id, { clusterUuid, hasLog: true, lastIndex: 10, lastTerm: 2, ...rest });

export const byAddress = (...reports: Report[]): Map<string, Report> =>
  new Map(reports.map((one) => [one.address, one]));
