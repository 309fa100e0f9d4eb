import { describe, expect, it } from 'vitest';
import { ConfigurationLog } from '../../src/consensus/configuration-log.js';
import { decodeConfiguration, emptyConfiguration } from '../../src/consensus/configuration.js';
import { Cluster, ELECTION_MS, HEARTBEAT_MS } from './support/cluster.js';

const recordsOf = (...ids: string[]) => ({
  addresses: Object.fromEntries(ids.map((id) => [id, `host:${id}`])),
  stores: Object.fromEntries(ids.map((id) => [id, `store ${id}`])),
  commandNames: Object.fromEntries(ids.map((id) => [id, '["add"]'])),
});

const all = recordsOf('1', '2', '3', '4');
const remaining = recordsOf('1', '2', '4');
const before = { ...emptyConfiguration, voters: ['1', '2', '3'], learners: ['4'], clusterUuid: 'uuid', ...all };
const after = { ...before, voters: ['1', '2', '4'], learners: [], ...remaining };
const joint = { ...after, outgoing: before.voters, ...all };
const options = { configuration: before, stores: all.stores, commandNames: '["add"]' };

describe('a voter that is being removed (section 6)', () => {
  it('has its records in the entry of C(old,new), but not in that of C(new)', () => {
    const cluster = new Cluster(options);
    cluster.elect('1');
    cluster.change('1', { add: ['4'], remove: ['3'] });
    cluster.settle();
    const entries = cluster.host('2').disk.configurations();
    expect(entries.map(({ data }) => decodeConfiguration(data))).toEqual([joint, after]);
  });

  it.each([
    ['this', joint],
    ['an earlier', { ...joint, ...remaining }],
  ])('cannot vote after losing its disk, with a joint entry of %s release', (_, entry) => {
    const cluster = new Cluster({ ...options, configurations: { 1: entry }, logs: { 1: [1], 4: [1] } });
    cluster.isolate('2');
    cluster.wipe('3', 'new store');
    cluster.pass(ELECTION_MS.max);
    cluster.timeout('1');
    cluster.settle();
    expect(cluster.view('1').role).toBe('preCandidate');
    expect(cluster.raft('1').configuration).toEqual(joint);
    cluster.heal();
    cluster.elect('1');
    cluster.beat('1', HEARTBEAT_MS);
    expect(cluster.raft('2').configuration).toEqual(after);
  });

  it('loses the records that a leader of an earlier release has left in C(new)', () => {
    const log = new ConfigurationLog([{ index: 1, configuration: joint }]);
    log.append({ index: 2, configuration: { ...after, ...all } });
    expect(log.latest.configuration).toEqual(after);
  });

  it('keeps its address, but no outdated store ID, in a snapshot of an earlier release', () => {
    const log = new ConfigurationLog([{ index: 1, configuration: before }]);
    log.reset({ index: 9, configuration: { ...joint, ...remaining } });
    expect(log.latest.configuration).toEqual({ ...joint, stores: remaining.stores });
  });
});
