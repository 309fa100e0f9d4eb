// Tries new seeds in every simulator and random test for a given time: pnpm test:search --help
import { join } from 'node:path';
import { repositoryFiles, usesSeed } from './files.mjs';
import { importSimulator } from './import-simulator.mjs';
import { root } from './packages.mjs';

const testFiles = repositoryFiles().filter((path) => path.endsWith('.test.ts') && usesSeed(join(root, path)));
const { main } = await importSimulator('search');
process.exitCode = await main(process.argv.slice(2), testFiles.toSorted());
