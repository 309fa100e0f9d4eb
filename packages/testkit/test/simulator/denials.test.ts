import { describe, expect, it } from 'vitest';
import { entry, ScriptedNodes } from './scripted-nodes.js';

/** Entries 1:1 and 2:2 are committed. Returns the step in which node 2 reports an entry as not applied. */
function deny(index: number, term: number): () => void {
  const nodes = new ScriptedNodes();
  nodes.elect('1', 1);
  nodes.replicate([entry(1, 1)]);
  nodes.elect('2', 2, ['2', '3']);
  nodes.replicate([entry(2, 2)], ['2', '3']);
  nodes.step('2', { commitIndex: 2 });
  nodes.invariants.denials.record('2', { index, term });
  return () => nodes.step('2', {});
}

describe('a report that an entry was not applied', () => {
  it('is a violation while the entry can still be committed', () => {
    expect(deny(3, 2)).toThrow('2 reports entry 3:2 as not applied, but it can still be committed');
  });

  it('is correct once its index, or an earlier entry of a later term, is committed', () => {
    expect(deny(2, 1)).not.toThrow();
    expect(deny(3, 1)).not.toThrow();
  });
});
