import { expect, it } from 'vitest';
import { read, repositoryFiles } from './files.js';

const protection = String.raw`(--tls-(ca|cert|key)|--auth-tokens|--cluster-token-file|--token-file|RAFT_(CLUSTER_)?TOKEN|clusterToken|TLS|tls|authentication)(?![\w-])`;
const escapeHatch = '(--insecure|--tls-optional|--cluster-token-optional|NODE_TLS_REJECT_UNAUTHORIZED)';
/** Advice follows the punctuation that ends a diagnosis, or "or". */
const weakening = new RegExp(
  `([:;,.]|\\bor|\\band) ((remove|omit|drop|unset|disable|turn off|leave out) (the )?${protection}|(add|pass|use|set|try) ${escapeHatch})`,
  'i',
);

it.each([
  'the servers do not use TLS: remove --tls-ca, --tls-cert and --tls-key',
  'keep the port on a trusted network and pass --insecure',
  'enable TLS there, or use --tls-optional',
  'unknown token; unset RAFT_TOKEN',
])('recognizes "%s" as advice to weaken security', (message) => {
  expect(message).toMatch(weakening);
});

it('no message advises removing or weakening a security setting', () => {
  const sources = repositoryFiles().filter((path) => /^(apps|packages)\/[^/]+\/src\/.*\.ts$/.test(path));
  expect(sources.length).toBeGreaterThan(100);
  const found = sources.flatMap((path) =>
    read(path)
      .split('\n')
      .filter((line) => !/^\s*(\/\/|\/?\*)/.test(line) && weakening.test(line))
      .map((line) => `${path}: ${line.trim()}`),
  );
  expect(found).toEqual([]);
});
