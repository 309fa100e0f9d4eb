export const kinds: readonly string[];
export function countSamples(script: string, isServer: (pid: number) => boolean): Record<string, number>;
