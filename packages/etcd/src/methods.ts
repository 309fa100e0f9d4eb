import type { EtcdContext } from './context.js';
import { kvMethods } from './kv/methods.js';
import type { Method } from './method.js';
import { watchMethods } from './watch/methods.js';

export function allMethods(context: EtcdContext): Method[] {
  return [...kvMethods(context), ...watchMethods(context)];
}
