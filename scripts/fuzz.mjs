// Fuzzes the parsers with malformed input: node scripts/fuzz.mjs [--inputs 200000] [--seed S] [--only NAME] [--max-ms MS]
import { runSource } from './run-source.mjs';

await runSource('fuzz', ['--expose-gc']);
