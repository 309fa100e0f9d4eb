// Writes the dashboard page to dist/ in the working directory, next to the code that serves it: this package, or
// a command that bundles it. The data-live attribute tells the page that it has a real cluster to show.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';

const page = readFileSync(join(import.meta.dirname, '../../../apps/dashboard/dist/index.html'), 'utf8');
writeFileSync('dist/page.html.gz', gzipSync(page.replace('<html ', '<html data-live '), { level: 9 }));
