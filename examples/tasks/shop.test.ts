import { TaskError } from '@raft/tasks';
import { testStateMachine } from '@raft/testkit';
import { expect, test } from 'vitest';
import { shop, tasks } from './shop.ts';

test('emails the customer about a declined card, and again after an operator has retried the charge', async () => {
  const app = testStateMachine(shop);
  const emails: string[] = [];
  const run = (charge: () => Promise<string>) =>
    tasks.runReady(app, { charge, email: ({ text }) => void emails.push(text) }, { onError() {} });
  const order = await app.propose(['place', 'ada', 1999n]);

  await run(() => Promise.reject(new TaskError('card declined', { retry: false })));
  expect(await app.read(['state', order])).toBe('failed');

  await app.propose(['retryTasks', 'charge']);
  await run(async () => 'r-1');
  expect(await app.read(['state', order])).toBe('paid');
  expect(emails).toEqual(['your payment has failed: card declined', 'your receipt is r-1']);
});
