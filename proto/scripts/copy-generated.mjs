// Copies the generated declarations to dist, because the compiler reads them but does not emit them.
import { cpSync } from 'node:fs';

cpSync(
  new URL('../src/generated/protos.d.ts', import.meta.url),
  new URL('../dist/generated/protos.d.ts', import.meta.url),
);
