import type { EtcdContext } from '../context.js';
import type { Method } from '../method.js';

export function watchMethods(_context: EtcdContext): Method[] {
  return [];
}
