import type { Environment } from './flags/command-line.js';
import { nearest } from './nearest.js';

/** Environment variables of raft-client, raft-server and raft-cluster, without their prefix `RAFT_`. */
export const variables: readonly string[] = [
  ...['PEERS', 'TRANSPORT', 'TIMEOUT', 'OUTPUT', 'ENCODING', 'TOKEN', 'TOKEN_FILE', 'FENCING_TOKEN'],
  ...['CONFIG', 'PRINT_CONFIG', 'ID', 'JOIN', 'STORAGE', 'DATA', 'LISTEN', 'ETCD_LISTEN'],
  ...['DISCOVER', 'VOTERS', 'BOOTSTRAP_EXPECT', 'REMOVE_AFTER', 'COMPLETE_DISCOVERY', 'EPHEMERAL', 'LEAVE_ON_STOP'],
  ...['ADVERTISE', 'CLUSTER_ID', 'HTTP', 'HTTP_SHOW_NAMES', 'LOG_FORMAT', 'LOG_LEVEL', 'STOP_ON_STDIN_END'],
  ...[
    'HEARTBEAT_INTERVAL',
    'ELECTION_TIMEOUT',
    'PRIORITY',
    'ZONE',
    'AUTO_CHECK',
    'RESTORE_FROM',
    'LEASE_READS',
    'MAX_CLOCK_DRIFT',
    'SESSION_TIMEOUT',
  ],
  ...['SNAPSHOT_THRESHOLD', 'SNAPSHOT_THRESHOLD_BYTES', 'RETAINED_ENTRIES', 'MAX_KEY_BYTES', 'MAX_VALUE_BYTES'],
  ...['SILENCE_TIMEOUT', 'FRAME_TIMEOUT', 'MAX_CLIENT_REQUEST_BYTES', 'MAX_CLIENT_REQUESTS', 'MAX_CLIENT_REPLY_BYTES'],
  ...['MAX_QUEUED_BYTES', 'MAX_FRAME_BYTES', 'MAX_HEADER_BYTES', 'MAX_HANDSHAKES', 'HANDSHAKE_TIMEOUT', 'PEER_TIMEOUT'],
  ...['MAX_CLIENTS', 'MAX_PER_ADDRESS', 'IDLE_TIMEOUT', 'MAX_MEMORY', 'TLS_CA', 'TLS_CERT', 'TLS_KEY', 'TLS_OPTIONAL'],
  ...['TLS', 'TLS_CRL', 'TLS_CLIENT_AUTH', 'QUIESCE', 'COMMAND_VERSION', 'CLIENTS', 'OUT', 'DAYS'],
  ...['AUTH_TOKENS', 'CLUSTER_TOKEN', 'CLUSTER_TOKEN_FILE', 'CLUSTER_TOKEN_OPTIONAL', 'HTTP_HOSTS', 'INSECURE'],
  ...['TOKEN_NAME', 'TOKEN_ROLE', 'TOKEN_ADD_TO'],
  ...['GROUP', 'OTHER', 'APPLY', 'COPY_TO', 'NEW_CLUSTER_ID'],
  ...['CLUSTER_NODES', 'CLUSTER_TRANSPORT', 'CLUSTER_STORAGE', 'CLUSTER_DATA', 'CLUSTER_FRESH', 'CLUSTER_BASE_PORT'],
  ...['CLUSTER_DETACH', 'CLUSTER_HEARTBEAT_INTERVAL', 'CLUSTER_ELECTION_TIMEOUT', 'CLUSTER_LOG_LEVEL'],
  ...['CLUSTER_TLS', 'CLUSTER_TLS_CA', 'CLUSTER_TLS_CERT', 'CLUSTER_TLS_KEY', 'CLUSTER_HTTP_SHOW_NAMES'],
];

/** Maximum number of variables listed in a warning. */
const maxNamed = 10;

/**
 * Returns a warning with suggestions for unknown `RAFT_` variables, or undefined if there are none. They are not an
 * error, because they may belong to another application.
 */
export function describeUnknownVariables(env: Readonly<Record<string, string | undefined>>): string | undefined {
  const unknown = findUnknown(env);
  if (unknown.length === 0) return undefined;
  const named = unknown
    .toSorted((a, b) => Number(a.meant === undefined) - Number(b.meant === undefined))
    .slice(0, maxNamed)
    .map(({ name, meant }) => (meant === undefined ? name : `${name} (did you mean RAFT_${meant}?)`));
  const more = unknown.length > maxNamed ? ` and ${unknown.length - maxNamed} more` : '';
  return `unknown environment ${unknown.length === 1 ? 'variable' : 'variables'}: ${named.join(', ')}${more}`;
}

/** Whether an unknown variable resembles a known one. */
export function hasMisspelledVariable(env: Environment): boolean {
  return findUnknown(env).some(({ meant }) => meant !== undefined);
}

function findUnknown(env: Environment): { name: string; meant: string | undefined }[] {
  return Object.keys(env).flatMap((name) => {
    const own = /^RAFT_(.+)$/.exec(name)?.[1];
    if (own === undefined || variables.includes(own) || isKubernetesVariable(name, env[name])) return [];
    return [{ name, meant: nearest(own, variables) }];
  });
}

/** Kubernetes sets these variables for every service, so a service named raft produces `RAFT_` variables. */
function isKubernetesVariable(name: string, value = ''): boolean {
  return /_SERVICE_(HOST|PORT)(_|$)|_PORT_\d+_/.test(name) || /^(tcp|udp|sctp):/.test(value);
}
