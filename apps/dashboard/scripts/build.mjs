// Writes dist/index.html, and the script that it loads for seeds of whole nodes.
import { mkdirSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { makePage, makeScript } from './page.mjs';

const folder = resolve(import.meta.dirname, '../dist');
mkdirSync(folder, { recursive: true });
writeFileSync(resolve(folder, 'index.html'), await makePage());
// Its journal has the names of errors.
writeFileSync(resolve(folder, 'simulator.js'), await makeScript('simulator.ts', { keepNames: true }));
