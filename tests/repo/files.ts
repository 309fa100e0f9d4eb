import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export { repositoryFiles } from '../../scripts/files.mjs';

export const root: string = fileURLToPath(new URL('../../', import.meta.url));

export function read(path: string): string {
  return readFileSync(root + path, 'utf8');
}
