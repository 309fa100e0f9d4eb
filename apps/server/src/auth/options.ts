import { parseSecrets } from '@raft/cli';
import type { NamedFile, TextFile } from '@raft/cli';
import type { Flag, FlagValues } from '../flags/flags.js';
import { readSecretFile } from './token-file.js';
import { UsageError } from '../usage-error.js';

type AuthFlag = 'auth-tokens' | 'cluster-token-file' | 'cluster-token-optional' | 'http-hosts' | 'insecure';

/** The flags of raft-server about who may do what. */
export const authFlags: Readonly<Record<AuthFlag, Flag>> = {
  'auth-tokens': {
    describe: 'File with the tokens of clients and their roles: each line is one that raft-server token prints',
    default: 'everybody may do everything',
  },
  'cluster-token-file': {
    describe: 'File with a secret that all nodes share, or RAFT_CLUSTER_TOKEN: keeps the peers of other clusters away',
    default: 'none',
  },
  'cluster-token-optional': {
    describe: 'Accepts peers without that secret too, while the nodes get it one by one',
    switch: true,
  },
  'http-hosts': {
    describe: 'More names by which --http may be asked: name,name',
    default: "addresses, localhost and the node's own names",
  },
  insecure: { describe: 'Does not warn about a port that strangers may use', switch: true },
};

/** The cluster's token, as the transports take it. */
export interface ClusterToken {
  readonly tokens: readonly string[];
  readonly optional: boolean;
}

export interface AuthOptions {
  /** The file of `--auth-tokens`. */
  readonly authTokens: string | undefined;
  /** Reads the secret, which so is in no object that a log might show. Throws {@link UsageError}. */
  readonly clusterToken: ((warn?: (message: string) => void) => ClusterToken) | undefined;
  /** The file that the secret is read from. */
  readonly clusterTokenFile: NamedFile | undefined;
  readonly clusterTokenOptional: boolean;
  readonly httpHosts: readonly string[];
  readonly insecure: boolean;
}

export function readAuthOptions(values: FlagValues): AuthOptions {
  const path = values.text('cluster-token-file');
  return {
    authTokens: values.text('auth-tokens'),
    clusterToken: readClusterToken(values),
    clusterTokenFile: path === undefined ? undefined : { name: values.nameOf('cluster-token-file'), path },
    clusterTokenOptional: values.isSet('cluster-token-optional'),
    httpHosts: (values.text('http-hosts') ?? '').split(',').flatMap((name) => name.trim().toLowerCase() || []),
    insecure: values.isSet('insecure'),
  };
}

function readClusterToken(values: FlagValues): AuthOptions['clusterToken'] {
  const optional = values.isSet('cluster-token-optional');
  const file = values.text('cluster-token-file');
  const variable = values.variable('cluster-token');
  if (file === undefined && variable === undefined) {
    if (!optional) return undefined;
    throw new UsageError('--cluster-token-optional needs the token that is introduced: add --cluster-token-file FILE');
  }
  return (warn) => {
    const flag = values.nameOf('cluster-token-file');
    const source = file === undefined ? 'RAFT_CLUSTER_TOKEN' : `${flag} ${file}`;
    const content: TextFile =
      file === undefined ? { text: variable ?? '', encoding: 'utf-8' } : readSecretFile(file, flag);
    // A second line is for the time in which the token is replaced.
    const tokens = parseSecrets(content.text, source);
    if (tokens.length === 0) {
      throw new UsageError(`${source} is empty: put a long random text there, the same for all nodes`);
    }
    const risk = describeUpgradeRisk(content, tokens);
    if (risk !== undefined) warn?.(`${source} ${risk}; see "Cluster token files" in docs/upgrading.md`);
    return { tokens, optional };
  };
}

/**
 * Earlier versions read the file as UTF-8, accept every line as a secret, and connect with the first. Where that gives
 * a different secret, they and this node reject each other, and the rejection alone does not tell the operator why.
 */
function describeUpgradeRisk({ text, encoding }: TextFile, tokens: readonly string[]): string | undefined {
  if (encoding !== 'utf-8') return 'is UTF-16, from which earlier versions read a different secret';
  const lines = text.split('\n').map((line) => line.trim());
  if (lines.find((line) => line !== '') !== tokens[0]) {
    return 'starts with a comment or an escape, which earlier versions use as the secret';
  }
  const skipped = lines.findIndex((line) => /^#+[^#\s]\S*$/.test(line) && !tokens.includes(line));
  return skipped < 0 ? undefined : `has a comment in line ${skipped + 1}, which earlier versions accept as a secret`;
}

export interface Exposure extends Pick<
  AuthOptions,
  'authTokens' | 'clusterToken' | 'clusterTokenOptional' | 'insecure'
> {
  /** `host:port` */
  readonly listen: string;
  /** Peers and clients need certificates. */
  readonly needsTls: boolean;
}

const trustedNetwork = 'keep the port on a network that you trust and say so with --insecure';

/** Returns a warning about a port that strangers may use, or undefined. */
export function describeExposure({ listen, needsTls, insecure, ...given }: Exposure): string | undefined {
  if (needsTls || insecure || isLoopback(listen)) return undefined;
  const hasTokens = given.authTokens !== undefined;
  // An optional token keeps no stranger out, and neither does optional TLS.
  const hasClusterToken = given.clusterToken !== undefined && !given.clusterTokenOptional;
  if (hasTokens && hasClusterToken) return undefined;
  const missing = [...(hasTokens ? [] : ['--auth-tokens']), ...(hasClusterToken ? [] : ['--cluster-token-file'])];
  const what = hasTokens
    ? 'connect as a peer, and so change everything'
    : hasClusterToken
      ? 'read, write and remove members'
      : 'read, write, remove members and connect as a peer';
  const remedy = given.clusterTokenOptional
    ? `${hasTokens ? 'Leave' : 'Add --auth-tokens and leave'} out --cluster-token-optional once all nodes have the token`
    : 'Add them';
  return (
    `ANYONE who reaches ${listen} can ${what}: it demands neither TLS nor ${missing.join(' nor ')}. ` +
    `${remedy}, or ${trustedNetwork}`
  );
}

/** Returns a warning about status pages that strangers may read, or undefined. TLS does not cover them. */
export function describeHttpExposure({
  http,
  authTokens,
  insecure,
}: Pick<AuthOptions, 'authTokens' | 'insecure'> & { readonly http: string | undefined }): string | undefined {
  if (http === undefined || authTokens !== undefined || insecure || isLoopback(http)) return undefined;
  return `ANYONE who reaches --http ${http} can read the state of the cluster. Add --auth-tokens, or ${trustedNetwork}`;
}

function isLoopback(address: string): boolean {
  const host = address.slice(0, address.lastIndexOf(':')).toLowerCase();
  return host === 'localhost' || host === '[::1]' || /^127\.\d+\.\d+\.\d+$/.test(host);
}
