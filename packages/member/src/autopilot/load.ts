import type { StartAutopilot } from './api.js';

/** Loads the autopilot on demand, because clusters with fixed members do not need it. */
export async function loadAutopilot(): Promise<StartAutopilot> {
  return (await import('./autopilot.js')).startAutopilot;
}
