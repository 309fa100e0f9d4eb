// Sorts the samples of Linux's perf by the kind of work.

/** The first that matches a sample's stack takes it, so the page faults of a collection count as the collector's. */
const patterns = {
  LevelDB: /classic.level/,
  garbage: /v8::internal::(Scaveng|Heap::CollectGarbage|\w*Mark(ing|Compact)|\w*Sweeper)/,
  compiler: /v8::internal::(compiler::|Compiler::|OptimizingCompile|baseline::|maglev::)/,
  kernel: /^.*\[kernel/,
  'copy, CRC': /^.*(memmove|memcpy|crc32)/,
  'JS, Node': /^/,
};

/** `load` is all the work of the clients; the others divide that of the servers. */
export const kinds = ['load', ...Object.keys(patterns).toReversed()];

/** Counts the samples of each kind in the output of `perf script -F pid,ip,sym,dso`. */
export function countSamples(script, isServer) {
  const counts = Object.fromEntries(kinds.map((kind) => [kind, 0]));
  for (const [, pid, stack] of script.matchAll(/^ *(\d+) *\n((?:\t.*\n)*)/gm)) {
    counts[isServer(Number(pid)) ? Object.keys(patterns).find((kind) => patterns[kind].test(stack)) : 'load']++;
  }
  return counts;
}
