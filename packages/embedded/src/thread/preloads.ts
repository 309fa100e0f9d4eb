import nodeModule from 'node:module';
import { pathToFileURL } from 'node:url';
import threads from 'node:worker_threads';
import { nodeFlags } from './node-flags.js';
import type { Flag } from './node-flags.js';

export const isPreload = ({ name }: Flag): boolean =>
  /^(?:-r|--require|--import|--(?:experimental-)?loader)$/.test(name);

export const mayHavePreloads = (): boolean => nodeFlags()?.some(isPreload) ?? true;

/** Where `isInternalThread` is missing, as on Node.js 20, a preloaded tsx installs its hooks only in the main thread. */
export function registerTsx(): void {
  const tsx = nodeFlags()?.find(({ name, value = '' }) => name === '--import' && /(?:^|\/)tsx(?:\/|$)/.test(value));
  if (tsx === undefined || 'isInternalThread' in threads) return;
  // Resolve tsx relative to the preloaded file, because tsx may not be a dependency of the application.
  nodeModule.register('tsx/esm', { parentURL: new URL(tsx.value!, pathToFileURL('./')), data: {} });
}
