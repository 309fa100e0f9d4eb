import { nodeFlags } from './node-flags.js';
import type { Flag } from './node-flags.js';

export const isPreload = ({ name }: Flag): boolean =>
  /^(?:-r|--require|--import|--(?:experimental-)?loader)$/.test(name);

export const mayHavePreloads = (): boolean => nodeFlags()?.some(isPreload) ?? true;
