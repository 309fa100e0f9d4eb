// node apps/dashboard/scripts/picture.mjs [LINK]
// Writes docs/images/page.svg, the manual's screenshot of the built playground.
import { writePicture } from './svg.mjs';

const link = process.argv[2] ?? '#s=commit-figure-8&n=82';
const url = new URL(`../dist/index.html${link}`, import.meta.url).href;
// The footer's native slider cannot be converted.
await writePicture({ url, file: 'page.svg', width: 1200, ready: '.fact', end: 'footer' });
