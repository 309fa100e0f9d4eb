import { RELEASE } from '@raft/proto/internal';
import { expect, it } from 'vitest';
import { releases } from '../../support/releases.js';

it('has a release number that follows the last recorded release', () => {
  const lastWithoutNumber = releases.findIndex(({ commit }) => commit === 'f5570e83');
  expect(RELEASE).toBe(releases.length - lastWithoutNumber);
});
