import { expect, test } from 'vitest';
import { startQueue } from './support.js';

test('a suspect does not start if the success of an earlier attempt arrives while it waits for its worker', async () => {
  const { add, app, claim, ended, sync } = startQueue();
  await add('a');
  const first = (await claim())[0]!;
  await app.advance(1001);
  await claim();
  await app.advance(1001);
  const { id, claim: third } = (await claim())[0]!;

  await sync({ reports: [{ id, claim: first.claim, success: { result: 'paid' } }] });
  expect((await sync({ renew: [{ id, claim: third, isAlone: true }] })).renewed).toEqual(['canceled']);
  await sync({ reports: [{ id, claim: third }] });
  expect(await ended()).toEqual(['done a']);
});
