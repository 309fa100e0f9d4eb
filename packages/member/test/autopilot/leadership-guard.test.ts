import { expect, it, vi } from 'vitest';
import { resolveAutopilotSettings } from '../../src/autopilot/shared/api.js';
import type { Context } from '../../src/autopilot/shared/context.js';
import { LeadershipGuard } from '../../src/autopilot/guards/leadership-guard.js';
import { Lookups } from '../../src/autopilot/sources/lookups.js';
import { Members } from '../../src/autopilot/sources/members.js';
import { Occupants } from '../../src/autopilot/sources/occupants.js';
import { Restart } from '../../src/autopilot/guards/restart.js';
import type { Report } from '../../src/autopilot/shared/report.js';
import { fakeContext } from './context.js';
import { report, survivor } from './reports.js';

const [b, c] = [survivor('b', 'own'), survivor('c', 'own')];
const all = ['a:1', 'b:1', 'c:1'];

function start(rest: Partial<Context> = {}) {
  const { context, events, time } = fakeContext(rest);
  const dns = { listed: all as string[] | 'failing', lookups: 0 };
  const lookups = new Lookups(context, async () => {
    dns.lookups++;
    if (dns.listed === 'failing') throw new Error('no response');
    return dns.listed;
  });
  const members = new Members(context);
  for (const member of [b, c]) members.record(member);
  const occupants = new Occupants(context, lookups);
  const contacts = { poll() {}, refusing: () => new Set() } as never;
  const guard = new LeadershipGuard(
    { context, contacts, lookups, members, occupants },
    new Restart({ context, contacts, lookups }),
  );

  async function mayLeadAfter(ms: number, responding: Report[], listed: typeof dns.listed): Promise<boolean> {
    dns.listed = listed;
    for (const end = time.now + ms; time.now < end; await Promise.resolve()) {
      time.now += 100;
      for (const one of responding) guard.receiveResponse(one.address, one, time.now);
      occupants.step(time.now);
      guard.step(time.now);
    }
    return context.control.suspension === undefined;
  }
  return { context, dns, events, guard, occupants, time, mayLeadAfter };
}

it.each<[string, string[] | 'failing']>([
  ['fail', 'failing'],
  ['are empty', []],
  ['list only the other side', ['c:1', 'x:1']],
])('suspends 6 s after a member falls silent if lookups %s, until it returns', async (_, listed) => {
  const { events, mayLeadAfter } = start();
  await mayLeadAfter(1000, [b, c], all);
  expect(await mayLeadAfter(5900, [b], listed)).toBe(true);
  expect(await mayLeadAfter(100, [b], listed)).toBe(false);
  expect(events).toEqual([]);
  expect(await mayLeadAfter(30_000, [b, survivor('c', 'healed')], listed)).toBe(false);
  expect(await mayLeadAfter(100, [b, c], listed)).toBe(true);
  expect(events.filter((event) => event !== 'discovery_failed')).toEqual(['cluster_suspended', 'cluster_resumed']);
});

it.each<[string, Report[], string[] | 'failing', Partial<Context>]>([
  ['lookups fail but no member is missing', [b, c], 'failing', {}],
  ['the missing member has restarted', [b, report('x', { address: 'c:1' })], 'failing', {}],
  ['one reachable member is listed', [b], ['b:1'], {}],
  ['the only seed is missing', [b], ['c:1'], {}],
  ['it has a directory', [b], 'failing', { ephemeral: false }],
  ['bootstrapExpect is 0', [b], 'failing', { settings: resolveAutopilotSettings({ bootstrapExpect: 0 }) }],
])('keeps leading if %s', async (_, responding, listed, rest) => {
  const { events, mayLeadAfter } = start(rest);
  await mayLeadAfter(1000, [b, c], listed);
  expect(await mayLeadAfter(30_000, responding, listed)).toBe(true);
  expect(events).not.toContain('cluster_suspended');
});

it('with completeDiscovery, never suspends once discovery has listed it', async () => {
  const { time, mayLeadAfter } = start({ settings: resolveAutopilotSettings({ completeDiscovery: true }) });
  expect(await mayLeadAfter(20_000, [b], 'failing')).toBe(false);
  expect(await mayLeadAfter(700, [b], [...all, 'x:1', 'y:1'])).toBe(true);
  expect(await mayLeadAfter(30_000, [b], 'failing')).toBe(true);
  time.now += 20_000;
  expect(await mayLeadAfter(100, [b], 'failing')).toBe(true);
});

it('recognizes a member that is listed under another address than it advertises', async () => {
  const { occupants, mayLeadAfter } = start();
  occupants.receiveResponse('10.0.0.2:1', b);
  expect(await mayLeadAfter(30_000, [b], ['10.0.0.2:1', '10.0.0.3:1'])).toBe(true);
  expect(await mayLeadAfter(6000, [b], ['10.0.0.3:1'])).toBe(false);
});

it('resumes as soon as it is listed again, unless the others have had time to heal', async () => {
  const { mayLeadAfter } = start();
  await mayLeadAfter(10_000, [b], 'failing');
  expect(await mayLeadAfter(700, [b], all)).toBe(true);
  await mayLeadAfter(15_000, [b], 'failing');
  expect(await mayLeadAfter(30_000, [b], [...all, 'x:1', 'y:1'])).toBe(false);
  expect(await mayLeadAfter(100, [b, report('x')], [...all, 'x:1', 'y:1'])).toBe(true);
});

it('looks for a successor after a long pause', async () => {
  const { time, mayLeadAfter } = start();
  await mayLeadAfter(1000, [b, c], all);
  time.now += 20_000;
  expect(await mayLeadAfter(3000, [b], all)).toBe(false);
  expect(await mayLeadAfter(500, [b], all)).toBe(true);
});

it('lets the leader remove a silent member only after a lookup has listed this side', async () => {
  const { guard, mayLeadAfter } = start();
  await mayLeadAfter(1000, [b, c], all);
  await mayLeadAfter(4000, [b], 'failing');
  expect(guard.mayForget(1000)).toBe(false);
  await mayLeadAfter(1000, [b], all);
  expect(guard.mayForget(1000)).toBe(true);
});

it('makes no lookups while every member responds and has been listed', async () => {
  const { dns, mayLeadAfter } = start();
  await mayLeadAfter(30_000, [b, c], all);
  expect(dns.lookups).toBe(1);
});

it.each([
  ['an earlier', 5, false],
  ['a later', 20, true],
])(
  'when its members respond as survivors of %s cluster, it counts them only if they are behind',
  (_, lastIndex, isSuspended) => {
    const { context } = fakeContext();
    const lookups = { listedAt: new Map(), start() {} };
    const sources = { context, lookups, contacts: { poll() {} }, occupants: { at() {} } };
    const members = { isAutomatic: () => true, hasStopped: () => false, get() {} };
    const guard = new LeadershipGuard({ ...sources, members } as never, new Restart(sources as never));
    for (const id of ['b', 'c'])
      guard.receiveResponse(`${id}:1`, report(id, { hasLog: true, clusterUuid: 'other', lastIndex }), 7000);
    guard.step(7000);
    expect(context.control.suspension !== undefined).toBe(isSuspended);
  },
);

it('looks up every 500 ms while a member is missing', async () => {
  const { dns, mayLeadAfter } = start();
  await mayLeadAfter(1000, [b, c], all);
  await mayLeadAfter(4000, [b], all);
  dns.lookups = 0;
  await mayLeadAfter(5000, [b], all);
  expect(dns.lookups).toBe(10);
});

it.each([true, false])('tells the Raft core to expect healing only if ephemeral (%s)', (ephemeral) => {
  const { context, guard } = start({ ephemeral });
  const expectHealing = vi.spyOn(context.control, 'expectHealing');
  guard.step(0);
  expect(expectHealing).toHaveBeenCalledTimes(Number(ephemeral));
});
