// Writes dist/index.html, and dist/simulator.js, which the page loads to simulate whole nodes.
import { mkdirSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { makePage, makeScript } from './page.mjs';

const folder = resolve(import.meta.dirname, '../dist');
mkdirSync(folder, { recursive: true });
writeFileSync(resolve(folder, 'index.html'), await makePage());
// Keep class names, because the simulator's log prints errors by name.
writeFileSync(resolve(folder, 'simulator.js'), await makeScript('simulator.ts', { keepNames: true }));
