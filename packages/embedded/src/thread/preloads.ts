import nodeModule from 'node:module';
import { pathToFileURL } from 'node:url';
import threads from 'node:worker_threads';
import type { WorkerOptions } from 'node:worker_threads';

const preloadFlag = /^(?:-r|--require|--import|--(?:experimental-)?loader)$/;

/**
 * The flags that decide how a thread loads modules, connects and reports, and what it may access. A worker refuses an
 * explicit list that has flags for V8 or the whole process, which apply to it anyway, so we cannot pass all the others.
 */
const threadFlag = new RegExp(
  `^(?:-C|--(?:no-)?(?:experimental-)?(?:${[
    'conditions|preserve-symlinks|(?:strip|transform)-types|(?:detect|require)-module|addons',
    'tls-(?:min|max)-v.*|network-family-autoselection.*|dns-result-order',
    'enable-source-maps|warnings|deprecation|(?:disable|redirect|trace)-warnings?|unhandled-rejections',
    'permission|allow-(?:fs-read|fs-write|net|worker|child-process|addons|wasi|inspector)',
  ].join('|')}))$`,
);

interface Flag {
  readonly name: string;
  value: string | undefined;
}

/** The flags of this process, from `NODE_OPTIONS` and then from the command line. */
function nodeFlags(): Flag[] {
  const words = (process.env['NODE_OPTIONS']?.match(/(?:[^ "]|"(?:\\.|[^"\\])*")+/g) ?? []).map((word) =>
    word.replaceAll(/"((?:\\.|[^"\\])*)"/g, (_, quoted: string) => quoted.replaceAll(/\\(.)/g, '$1')),
  );
  const flags: Flag[] = [];
  for (const word of [...words, ...process.execArgv]) {
    const [, name, value] = /^(-[^=]*)(?:=(.*))?$/s.exec(word) ?? [];
    if (name !== undefined) flags.push({ name: name.replaceAll('_', '-'), value });
    else if (flags.length > 0) flags.at(-1)!.value ??= word;
  }
  return flags;
}

/** Returns the options of a worker that skips the preloaded modules and loaders, or undefined if the process has none. */
export function withoutPreloads(): WorkerOptions | undefined {
  const flags = nodeFlags();
  if (!flags.some(({ name }) => preloadFlag.test(name))) return undefined;
  const { NODE_OPTIONS: _options, ...env } = process.env;
  const execArgv = flags
    .filter(({ name }) => threadFlag.test(name))
    .flatMap(({ name, value }) =>
      value === undefined ? [name] : name === '-C' ? [name, value] : [`${name}=${value}`],
    );
  return { execArgv, env };
}

/** Where `isInternalThread` is missing, as on Node.js 20, a preloaded tsx installs its hooks only in the main thread. */
export function registerTsx(): void {
  const tsx = nodeFlags().find(({ name, value = '' }) => name === '--import' && /(?:^|\/)tsx(?:\/|$)/.test(value));
  if (tsx === undefined || 'isInternalThread' in threads) return;
  // Resolve tsx relative to the preloaded file, because tsx may not be a dependency of the application.
  nodeModule.register('tsx/esm', { parentURL: new URL(tsx.value!, pathToFileURL('./')), data: {} });
}
