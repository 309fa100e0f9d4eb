export function assert(condition: boolean, invariant: string): asserts condition {
  if (!condition) throw new Error(`client invariant violated: ${invariant}`);
}
