// pnpm playground [LINK]
// Opens the playground in the default browser, and prints its URL in case there is no browser. LINK is a URL fragment
// such as '#seed=8123', copied from the address bar or printed by the simulator.
import { spawn } from 'node:child_process';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const link = process.argv.slice(2).find((argument) => argument !== '--') ?? '';
const file = pathToFileURL(resolve(import.meta.dirname, '../dist/index.html')).href;
const page = link === '' ? file : `${file}#${link.split('#').at(-1)}`;
const [command, ...args] =
  process.platform === 'darwin' ? ['open'] : process.platform === 'win32' ? ['cmd', '/c', 'start', ''] : ['xdg-open'];
console.log(`Playground: ${page}`);
spawn(command, [...args, page], { stdio: 'ignore', detached: true })
  .on('error', () => console.log('Could not launch a browser; open the URL manually.'))
  .unref();
