// Copies the generated JavaScript and its declarations to dist, because the compiler reads them but does not emit them.
import { cpSync, existsSync } from 'node:fs';

const from = new URL('../src/generated/', import.meta.url);
const to = new URL('../dist/generated/', import.meta.url);
const compiled = (file) => file.endsWith('.ts') && !file.endsWith('.d.ts');
if (existsSync(from)) cpSync(from, to, { recursive: true, filter: (file) => !compiled(file) });
