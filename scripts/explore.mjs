// Bounded model checking of the Raft core: pnpm explore --help
import { runSource } from './run-source.mjs';

// The table of visited states is outside the heap. Together they stay within 4 GB.
await runSource('explore', ['--max-old-space-size=2560', '--max-semi-space-size=64', '--single-threaded-gc']);
