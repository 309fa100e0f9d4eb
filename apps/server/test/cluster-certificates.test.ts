import { expect, it } from 'vitest';
import { certificatesFor } from '../src/cluster/certificates.js';
import type { ClusterOptions } from '../src/cluster/options.js';

it('raft-cluster passes on no secret that was given in the place of a file', async () => {
  const file = { name: '--tls-key', path: 'a secret' };
  const options = { tls: { ca: file, cert: file, key: file } } as ClusterOptions;
  await expect(certificatesFor(options)).rejects.toThrow(/^--tls-key is no name of a file/);
});
