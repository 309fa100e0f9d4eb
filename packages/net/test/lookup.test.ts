import { systemClock } from '@raft/core';
import { expect, test } from 'vitest';
import { HostLookup } from '../src/link/lookup.js';

const addressOf = (name: string) => [{ address: `10.0.0.${name.length}`, family: 4 }];
const never = new Promise<never>(() => {});
const nowhere = async (): Promise<never> => Promise.reject(new Error('no name server'));

/** The test clock runs ten times faster than real time. */
const real = systemClock();
const clock = {
  ...real,
  now: () => real.now() * 10,
  setTimer: (at: number, task: () => void) => real.setTimer(at / 10, task),
};

test('hanging lookups occupy at most two threads and do not delay other names', async () => {
  const asked: string[] = [];
  const hosts = new HostLookup({
    clock,
    system: async (name) => {
      asked.push(name);
      return name.startsWith('dead') ? never : addressOf(name);
    },
    servers: async (name) => (name.startsWith('dead') ? never : addressOf(name)),
  });
  for (let again = 0; again < 3; again++)
    for (const name of ['dead-1', 'dead-2', 'dead-3', 'dead-4']) void hosts.find(name);
  expect(await hosts.find('healthy')).toEqual(addressOf('healthy'));
  expect(asked).toEqual(['dead-1', 'dead-2']);
});

test('uses the cached address when the lookup hangs or fails temporarily', async () => {
  let answer = async (name: string): Promise<ReturnType<typeof addressOf>> => addressOf(name);
  const hosts = new HostLookup({ clock, system: (name) => answer(name), servers: nowhere });
  expect(await hosts.find('node')).toEqual(addressOf('node'));
  answer = async () => Promise.reject(Object.assign(new Error('try again'), { code: 'EAI_AGAIN' }));
  expect(await hosts.find('node')).toEqual(addressOf('node'));
  answer = async () => Promise.reject(Object.assign(new Error('no such name'), { code: 'ENOTFOUND' }));
  await expect(hosts.find('node')).rejects.toThrow('no such name');
  answer = async () => never;
  expect(await hosts.find('node')).toEqual(addressOf('node'));
});

test('caches addresses from the name servers, and updates them when the host moves', async () => {
  let servers = async (): Promise<ReturnType<typeof addressOf>> => addressOf('here');
  const hosts = new HostLookup({ clock, system: () => never, servers: () => servers() });
  expect(await hosts.find('node')).toEqual(addressOf('here'));
  servers = async () => addressOf('elsewhere');
  expect(await hosts.find('node')).toEqual(addressOf('here'));
  servers = nowhere;
  expect(await hosts.find('node')).toEqual(addressOf('elsewhere'));
});

test('a late name server response does not replace the result of the system resolver', async () => {
  const after = (ms: number, name: string): Promise<ReturnType<typeof addressOf>> =>
    new Promise((resolve) => void clock.setTimer(clock.now() + ms, () => resolve(addressOf(name))));
  const system = after(600, 'system');
  const late = system.then(() => after(100, 'name servers'));
  const answers = [system];
  const hosts = new HostLookup({ clock, system: () => answers.pop() ?? never, servers: () => late });
  await Promise.all([hosts.find('node'), late]);
  expect(await hosts.find('node')).toEqual(addressOf('system'));
});

test('uses a late name server response if the system resolver has failed', async () => {
  const after = (ms: number) => new Promise<void>((resolve) => void clock.setTimer(clock.now() + ms, resolve));
  let system = async (): Promise<ReturnType<typeof addressOf>> => addressOf('old');
  let servers: typeof system = nowhere;
  const hosts = new HostLookup({ clock, system: () => system(), servers: () => servers() });
  await hosts.find('node');
  let giveUp!: (error: Error) => void;
  let answer!: (addresses: ReturnType<typeof addressOf>) => void;
  system = () => new Promise((_, reject) => (giveUp = reject));
  servers = () => new Promise((resolve) => (answer = resolve));
  expect(await hosts.find('node')).toEqual(addressOf('old'));
  giveUp(Object.assign(new Error('try again'), { code: 'EAI_AGAIN' }));
  await after(0);
  answer(addressOf('moved'));
  expect(await hosts.find('node')).toEqual(addressOf('moved'));
});

test('waits for a slow system lookup if the name servers cannot resolve the name', async () => {
  const system = async (name: string): Promise<ReturnType<typeof addressOf>> =>
    new Promise((resolve) => void clock.setTimer(clock.now() + 1000, () => resolve(addressOf(name))));
  const hosts = new HostLookup({ clock, system, servers: nowhere });
  expect(await hosts.find('slow')).toEqual(addressOf('slow'));
});

test('waits only briefly for the system resolver if the name is known', async () => {
  const waits: number[] = [];
  const setTimer: typeof clock.setTimer = (at, task) => (waits.push(at), real.setTimer(real.now(), task));
  const results = [Promise.resolve(addressOf('node'))];
  const system = () => results.pop() ?? never;
  const hosts = new HostLookup({ clock: { ...real, now: () => 0, setTimer }, system, servers: () => never });
  await hosts.find('node');
  expect(await hosts.find('node')).toEqual(addressOf('node'));
  expect(waits).toEqual([500, 20]);
});
