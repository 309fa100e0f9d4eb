import { expect, it } from 'vitest';
import { certificatesFor } from '../src/cluster/certificates.js';
import type { ClusterOptions } from '../src/cluster/options.js';

it('raft-cluster rejects a secret that was passed instead of a file name', async () => {
  const file = { name: '--tls-key', path: 'a secret' };
  const options = { tls: { ca: file, cert: file, key: file } } as ClusterOptions;
  await expect(certificatesFor(options)).rejects.toThrow(/^--tls-key is not the path of a readable file/);
});
