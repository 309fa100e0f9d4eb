import { expect, it } from 'vitest';
import { MAX_SCRIPT_BYTES, readLink, writeLink } from '../src/playground/link.js';

it('reads a script up to the size limit, and rejects a short link that expands beyond it', async () => {
  const linkTo = (bytes: number): Promise<string> =>
    writeLink({ source: { type: 'script', text: '#'.repeat(bytes) }, frame: 0, interventions: [] });
  expect((await readLink(await linkTo(MAX_SCRIPT_BYTES)))?.source).toHaveProperty('text.length', MAX_SCRIPT_BYTES);
  const link = await linkTo(MAX_SCRIPT_BYTES + 1);
  expect(link.length).toBeLessThan(1000);
  expect(await readLink(link)).toBeUndefined();
});
