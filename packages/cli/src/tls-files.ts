import { statSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { isIP } from 'node:net';
import { resolve } from 'node:path';
import type { Logger } from '@raft/core';
import type { MutualTls, TlsConfig } from '@raft/net';
import { expiryOf, ExpiryWarning } from '@raft/net/internal';
import { loadCredentials, predictRejection } from './certificates/credentials.js';
import type { Credentials } from './certificates/credentials.js';
import { describeOpenFile } from './secret-files.js';
import { tlsParts } from './tls-flags.js';
import type { NamedFile, TlsFileNames } from './tls-flags.js';
import { UsageError } from './usage-error.js';

/** Polling interval for file changes. */
const pollIntervalMs = 1000;
/** Files that failed to load are retried after this many polls, because validation takes tens of milliseconds. */
const retryPolls = 5;
const absent = new Uint8Array();

export interface TlsFilesOptions {
  /** The node ID that the certificate must match. Peers must then prove their IDs too. Omit for a client. */
  readonly nodeId?: string;
  readonly optional?: boolean;
  /** How a server authenticates inbound connections. See `TlsConfig`. */
  readonly clientAuth?: TlsConfig['clientAuth'];
  /** The extended key usages that the certificate must allow. Default: both with `nodeId`, otherwise `clientAuth`. */
  readonly usages?: readonly ('serverAuth' | 'clientAuth')[];
  /**
   * Fails if a peer with the same CA file would reject this server's certificate. Default false: `describeRisks`
   * reports it, because there may be no peers, or they may trust other CAs.
   */
  readonly strict?: boolean;
}

/**
 * Certificates and a private key loaded from files. Pass `config` to a transport as its `tls` option. `ca`, `cert` and
 * `key` are empty if their file was not given.
 */
export class TlsFiles implements MutualTls {
  readonly verifyNodeIds: boolean;
  readonly optional: boolean;
  /** Follows reloads. Files that were not given are undefined in it, because an empty `ca` would trust no one. */
  readonly config: TlsConfig & { readonly ca?: string | Uint8Array | undefined };
  readonly #names: Partial<TlsFileNames>;
  readonly #pinnedNames: Partial<TlsFileNames>;
  readonly #paths: readonly string[];
  readonly #nodeId: string | undefined;
  readonly #usages: NonNullable<TlsFilesOptions['usages']>;
  readonly #isStrict: boolean;
  #loaded: Credentials;
  /** The reason why peers are expected to reject the loaded certificate. */
  #rejection: string | undefined;
  /** The version of the loaded files, and the most recently observed version. */
  #version: string;
  #seen: string;
  /** The error already logged for the most recently observed version. */
  #failure: string | undefined;
  #pollsToSkip = 0;
  readonly #expiry = new ExpiryWarning('renew it, and restart the server if the file is a copy that does not update');

  /** Throws a {@link UsageError} that names the file and suggests a fix. */
  constructor(names: Partial<TlsFileNames>, options: TlsFilesOptions = {}) {
    const { nodeId, optional = false, strict = false } = options;
    this.verifyNodeIds = nodeId !== undefined;
    this.optional = optional;
    this.#names = names;
    // Reloads must find the same files after `process.chdir`.
    const pinned = [...tlsParts, 'crl' as const].flatMap((part) =>
      names[part] ? [[part, pin(names[part])] as const] : [],
    );
    this.#pinnedNames = Object.fromEntries(pinned);
    this.#paths = pinned.map(([, { path }]) => path);
    this.#nodeId = nodeId;
    this.#usages = options.usages ?? (nodeId === undefined ? ['clientAuth'] : ['serverAuth', 'clientAuth']);
    this.#isStrict = strict;
    this.#version = this.#paths.map((path) => versionOf(stateOf(path))).join();
    this.#seen = this.#version;
    this.#loaded = loadCredentials(names, nodeId, this.#usages);
    const pem = (): Credentials['pem'] => this.#loaded.pem;
    this.config = {
      verifyNodeIds: this.verifyNodeIds,
      optional,
      clientAuth: options.clientAuth,
      get ca() {
        return pem().ca;
      },
      get cert() {
        return pem().cert;
      },
      get key() {
        return pem().key;
      },
      get crl() {
        return pem().crl;
      },
    };
  }

  get ca(): Uint8Array {
    return this.#loaded.pem.ca ?? absent;
  }

  get cert(): Uint8Array {
    return this.#loaded.pem.cert ?? absent;
  }

  get key(): Uint8Array {
    return this.#loaded.pem.key ?? absent;
  }

  /** When the certificate, or a CA that it relies on, first expires, in milliseconds since the Unix epoch. */
  get expiresAt(): number {
    const { firstToExpire } = this.#loaded;
    return firstToExpire === undefined ? Infinity : expiryOf(firstToExpire);
  }

  /** Verifies a server's certificate the way a peer will. `openTlsFiles` calls this. See `strict`. */
  async verify(): Promise<void> {
    this.#rejection = await predictRejection(this.#loaded, this.#usages);
    if (this.#isStrict && this.#rejection !== undefined) throw new UsageError(this.#rejection);
  }

  /** Returns warnings about valid but risky files. `host` is the advertised host, if any. */
  describeRisks(host?: string): string[] {
    const { key } = this.#names;
    const risks = [key && describeOpenFile(key), this.#describeRejection(), ...describeLeafRisks(this.#loaded, host)];
    return risks.filter((risk) => risk !== undefined);
  }

  #describeRejection(): string | undefined {
    return this.#rejection && `peers with the same CA will reject this node: ${this.#rejection}`;
  }

  /**
   * Reloads the files when they change, until the returned function is called. If the new files are invalid, logs the
   * error and keeps using the previous ones.
   */
  watch(logger: Logger): () => void {
    let polling: Promise<void> | undefined;
    const timer = setInterval(() => {
      this.#reportExpiry(logger);
      polling ??= this.#poll(logger).finally(() => (polling = undefined));
    }, pollIntervalMs).unref();
    this.#reportExpiry(logger);
    return () => clearInterval(timer);
  }

  async #poll(logger: Logger): Promise<void> {
    // `stat` follows symlinks, so retargeting a link, as Kubernetes does, counts as a change.
    const states = this.#paths.map(async (path) => versionOf(await stat(path).catch(() => undefined)));
    const version = (await Promise.all(states)).join();
    // The files are rarely replaced atomically, so wait until they are unchanged between two polls.
    if (version !== this.#seen) {
      this.#seen = version;
      this.#failure = undefined;
      this.#pollsToSkip = 0;
      return;
    }
    if (version === this.#version || this.#pollsToSkip-- > 0) return;
    try {
      await this.#reload(logger);
      this.#version = version;
    } catch (error) {
      // Keep retrying, because the passage of time or a chmod can make the same files usable.
      this.#pollsToSkip = retryPolls - 1;
      const reason = error instanceof Error ? error.message : String(error);
      /**
       * @event tls_reload_failed The new TLS files are invalid, so the previous certificates remain in use. Fix the
       * files before you restart.
       */
      if (reason !== this.#failure)
        logger('error', `cannot reload TLS certificates, keeping the previous ones: ${reason}`, {
          event: 'tls_reload_failed',
          error,
        });
      this.#failure = reason;
    }
  }

  async #reload(logger: Logger): Promise<void> {
    const loaded = loadCredentials(this.#pinnedNames, this.#nodeId, this.#usages);
    const rejection = await predictRejection(loaded, this.#usages);
    // A doubtful certificate never replaces a working one, but it is better than an expired one.
    const isWorking = this.#rejection === undefined && this.expiresAt >= Date.now();
    if (rejection !== undefined && isWorking) throw new UsageError(rejection);
    this.#loaded = loaded;
    this.#rejection = rejection;
    logger('info', 'reloaded TLS certificates for new connections', { until: new Date(this.expiresAt).toISOString() });
    const risk = this.#describeRejection();
    /**
     * @event tls_risk Peers may reject the certificate, or the CA file trusts a public CA. See
     * [certificates](docs/operations/security.md#certificates).
     */
    if (risk !== undefined) logger('warn', risk, { event: 'tls_risk' });
  }

  #reportExpiry(logger: Logger): void {
    this.#expiry.check(this.#loaded.firstToExpire, Date.now(), logger);
  }
}

function describeLeafRisks({ chain }: Credentials, host: string | undefined): string[] {
  if (chain === undefined) return [];
  const [{ certificate, title }] = chain;
  const risks: string[] = [];
  if (
    host !== undefined &&
    (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) === undefined
  ) {
    risks.push(`${title} is not valid for ${host}; clients that connect to that host will reject it`);
  }
  const { modulusLength = Infinity } = certificate.publicKey.asymmetricKeyDetails ?? {};
  // Only Bun loads such a key.
  if (modulusLength < 2048) {
    risks.push(`${title} has a weak ${modulusLength}-bit key, which Node.js rejects; reissue it with 2048 bits`);
  }
  return risks;
}

const pin = ({ name, path }: NamedFile): NamedFile => ({ name, path: resolve(path) });

type FileState = { readonly ino: number; readonly size: number; readonly mtimeMs: number } | undefined;

const versionOf = (state: FileState): string => (state ? `${state.ino} ${state.size} ${state.mtimeMs}` : 'none');

function stateOf(path: string): FileState {
  try {
    return statSync(path);
  } catch {
    // Reading the file reports the error, without the path, which may be a secret.
    return undefined;
  }
}
