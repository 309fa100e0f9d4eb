import { expect, test } from 'vitest';
import { checkOptions } from '../src/util/check-options.js';

test.each([
  ['thred', 'thread', 'shared'],
  ['comandVersion', 'commandVersion', 'commandVersions'],
  ['commandversion', 'commandVersion', 'commandVersions'],
  ['leader', 'leaderPriority', 'learner'],
])('the suggestion for %s is %s rather than %s, whichever is listed first', (typed, closest, other) => {
  for (const known of [
    [closest, other],
    [other, closest],
  ]) {
    expect(() => checkOptions('open', { [typed]: true }, known)).toThrow(new RegExp(`; use ${closest}$`));
  }
});
