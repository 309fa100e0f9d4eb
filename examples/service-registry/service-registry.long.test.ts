import { expect, test } from 'vitest';
import { prepareExample } from '../../tests/support/examples.js';

test(
  'an entry disappears when its process pauses, dies or stops, and returns with it',
  { timeout: 300_000 },
  async () => {
    const { start } = await prepareExample('service-registry/main.ts');
    const [first, second, third] = [start('1'), start('2'), start('3')];
    const listed = (): string | undefined =>
      first
        .output()
        .match(/(?<=^instances: ).*/gm)
        ?.at(-1);
    const expectListed = (...ids: number[]): Promise<void> =>
      expect.poll(listed).toBe(ids.map((id) => `api-${id}:8080`).join(' '));

    await expectListed(1, 2, 3);
    second.kill('SIGSTOP');
    await expectListed(1, 3);
    second.kill('SIGCONT');
    await expectListed(1, 2, 3);
    third.kill('SIGKILL');
    await expectListed(1, 2);
    start('3');
    await expectListed(1, 2, 3);
    second.kill('SIGTERM');
    expect((await second.ended).code).toBe(0);
    await expectListed(1, 3);
  },
);
