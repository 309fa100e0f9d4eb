import { join } from 'node:path';
import { rolldown } from 'rolldown';
import type { Raft } from '@raft/core/consensus';
import type { Bug } from './bugs.js';

/**
 * Compiles the Raft core from its source, optionally with a planted bug. The only other change is that `#private`
 * fields become ordinary ones, because the search must copy and compare them.
 */
export async function loadCore(bug?: Bug): Promise<typeof Raft> {
  const folder = join(import.meta.dirname, '../../packages/core/src/consensus');
  let matches = 0;
  function transform(source: string, path: string): string {
    if (bug !== undefined && join(path) === join(folder, bug.file)) {
      const parts = source.split(bug.replace);
      matches = parts.length - 1;
      source = parts.join(bug.with);
    }
    return source.replaceAll(/#(?=[a-z])/g, '_');
  }
  const bundle = await rolldown({
    input: join(folder, 'raft.ts'),
    resolve: { extensionAlias: { '.js': ['.ts'] } },
    plugins: [{ name: 'explore', transform }],
  });
  const { output } = await bundle.generate({ format: 'esm' });
  await bundle.close();
  if (bug !== undefined && matches !== 1)
    throw new Error(`cannot plant the bug: ${bug.file} has ${matches} matches of "${bug.replace}"; update bugs.ts`);
  const code = `${output[0].code}\n//# sourceURL=raft-core.js`;
  return ((await import(`data:text/javascript,${encodeURIComponent(code)}`)) as { Raft: typeof Raft }).Raft;
}
