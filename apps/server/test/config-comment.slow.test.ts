import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { run } from '../../../tests/process/support/programs.js';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';

it('names the line of a comment that makes a value invalid', async () => {
  const file = join(temporaryDirectory(), 'server.json');
  writeFileSync(file, '{\n  "id": "1",\n  "peers": "1=127.0.0.1:7001",\n  "priority": 1 // preferred\n}\n');
  const { code, stderr } = await run('server', ['--config', file, '--print-config']);
  expect(code).toBe(2);
  expect(stderr).toMatch(/priority .* must be an integer .*line 4 has a \/\/ comment/);
});
