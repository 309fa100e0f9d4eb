import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { isIP } from 'node:net';
import { createSecureContext } from 'node:tls';
import type { Logger } from '@raft/core';
import { validateCertificate } from '@raft/net/internal';
import type { MutualTls } from '@raft/net';
import type { CertificateNames } from '@raft/net/internal';
import { describeOpenFile } from './secret-files.js';
import { tlsContents, tlsParts } from './tls-flags.js';
import type { NamedFile, TlsFileNames, TlsPart } from './tls-flags.js';
import { UsageError } from './usage-error.js';

interface Loaded {
  readonly ca: Buffer;
  readonly cert: Buffer;
  readonly key: Buffer;
  readonly leaf: X509Certificate;
}

/** Polling interval for file changes. */
const pollIntervalMs = 1000;
const dayMs = 86_400_000;
/** Start logging warnings this many days before a certificate expires. */
const warnDays = 14;

export interface TlsFilesOptions {
  /** The node ID that the certificate must match. Peers must then prove their IDs too. Omit for a client. */
  readonly nodeId?: string;
  readonly optional?: boolean;
}

/** Certificates and a private key loaded from files. Pass it to a transport as its `tls` option. */
export class TlsFiles implements MutualTls {
  readonly verifyNodeIds: boolean;
  readonly optional: boolean;
  readonly #names: TlsFileNames;
  readonly #nodeId: string | undefined;
  #loaded: Loaded;
  /** The version of the loaded files, and the most recently observed version. */
  #version: string;
  #seen: string;
  /** The error already logged for the most recently observed version. */
  #failure: string | undefined;
  #warned = false;

  /** Throws a {@link UsageError} that names the file and suggests a fix. */
  constructor(names: TlsFileNames, { nodeId, optional = false }: TlsFilesOptions = {}) {
    this.verifyNodeIds = nodeId !== undefined;
    this.optional = optional;
    this.#names = names;
    this.#nodeId = nodeId;
    this.#version = tlsParts.map((part) => versionOf(reading(names[part], part, (path) => statSync(path)))).join();
    this.#seen = this.#version;
    this.#loaded = load(names, nodeId);
  }

  get ca(): Uint8Array {
    return this.#loaded.ca;
  }

  get cert(): Uint8Array {
    return this.#loaded.cert;
  }

  get key(): Uint8Array {
    return this.#loaded.key;
  }

  /** Returns warnings about valid but risky files. `host` is the advertised host, if any. */
  describeRisks(host?: string): string[] {
    const { cert, key } = this.#names;
    const { leaf } = this.#loaded;
    const openKey = describeOpenFile(key);
    const isNamed = host === undefined || (isIP(host) === 0 ? leaf.checkHost(host) : leaf.checkIP(host)) !== undefined;
    return [
      ...(openKey === undefined ? [] : [openKey]),
      ...(isNamed
        ? []
        : [`${cert.name} ${cert.path} is not valid for ${host}; clients that connect to that host will reject it`]),
    ];
  }

  /**
   * Reloads the files when they change, until the returned function is called. If the new files are invalid, logs the
   * error and keeps using the previous ones.
   */
  watch(logger: Logger): () => void {
    const timer = setInterval(() => void this.#poll(logger), pollIntervalMs).unref();
    this.#warnOfExpiry(logger);
    return () => clearInterval(timer);
  }

  async #poll(logger: Logger): Promise<void> {
    this.#warnOfExpiry(logger);
    // `stat` follows symlinks, so retargeting a link, as Kubernetes does, counts as a change.
    const states = tlsParts.map(async (part) => versionOf(await stat(this.#names[part].path).catch(() => undefined)));
    const version = (await Promise.all(states)).join();
    // The three files are rarely replaced atomically, so wait until they are unchanged between two polls.
    const isStable = version === this.#seen;
    this.#seen = version;
    if (!isStable) this.#failure = undefined;
    if (!isStable || version === this.#version) return;
    try {
      this.#loaded = load(this.#names, this.#nodeId);
      this.#version = version;
      this.#warned = false;
      const until = new Date(expiryOf(this.#loaded.leaf)).toISOString();
      logger('info', 'reloaded TLS certificates for new connections', { until });
    } catch (error) {
      // Retry on every poll, because the passage of time or a chmod can make the same files usable.
      const reason = error instanceof Error ? error.message : String(error);
      if (reason !== this.#failure)
        logger('error', `cannot reload TLS certificates, keeping the previous ones: ${reason}`);
      this.#failure = reason;
    }
  }

  #warnOfExpiry(logger: Logger): void {
    const end = expiryOf(this.#loaded.leaf);
    if (this.#warned || end - Date.now() > warnDays * dayMs) return;
    this.#warned = true;
    const { name, path } = this.#names.cert;
    logger(
      'warn',
      `${name} ${path} expires on ${new Date(end).toISOString()}; replace the file and it will be reloaded automatically`,
    );
  }
}

type FileState = { readonly ino: number; readonly size: number; readonly mtimeMs: number } | undefined;

const versionOf = (state: FileState): string => (state ? `${state.ino} ${state.size} ${state.mtimeMs}` : 'none');

function reading<T>({ name, path }: NamedFile, part: TlsPart, read: (path: string) => T): T {
  try {
    return read(path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // Include the path only if the file exists. The value may be the key itself, in any encoding or in a bundle.
    throw new UsageError(
      existsSync(path)
        ? `cannot read ${name} ${path} (${code}); specify a file with ${tlsContents[part]}`
        : `${name} is not the path of a readable file (${code}); specify a file with ${tlsContents[part]}`,
    );
  }
}

function load(names: TlsFileNames, nodeId: string | undefined): Loaded {
  const ca = reading(names.ca, 'ca', readAll);
  const cert = reading(names.cert, 'cert', readAll);
  const key = reading(names.key, 'key', readAll);
  const [leaf] = parseCertificates(cert, names.cert, 'cert');
  const { name, path } = names.cert;
  if (!leaf.checkPrivateKey(parseKey(key, names.key))) {
    throw new UsageError(
      `${names.key.name} ${names.key.path} does not match ${name} ${path}; use the private key of that certificate`,
    );
  }
  // During CA rotation, the file still contains the old CA.
  const authorities = parseCertificates(ca, names.ca, 'ca');
  checkTimes(
    authorities.reduce((latest, one) => (expiryOf(one) > expiryOf(latest) ? one : latest)),
    names.ca,
  );
  checkTimes(leaf, names.cert);
  const reason = nodeId === undefined ? undefined : validateCertificate(namesOf(leaf), nodeId);
  if (reason !== undefined) {
    throw new UsageError(`${name} ${path} cannot be used by this node: ${reason.replace('its certificate', 'it')}`);
  }
  try {
    createSecureContext({ ca, cert, key });
  } catch (error) {
    // For example, OpenSSL rejects weak keys and hashes.
    const what = error instanceof Error ? error.message : String(error);
    throw new UsageError(`cannot use ${name} ${path} with its key and CA: ${what}; generate new certificates`);
  }
  return { ca, cert, key, leaf };
}

const readAll = (path: string): Buffer => readFileSync(path);

const expiryOf = ({ validTo }: X509Certificate): number => Date.parse(validTo);

function parseCertificates(
  pem: Buffer,
  { name, path }: NamedFile,
  part: TlsPart,
): [X509Certificate, ...X509Certificate[]] {
  const blocks = pem.toString('latin1').match(/-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----/gs) ?? [];
  try {
    const [first, ...more] = blocks.map((block) => new X509Certificate(block));
    if (first !== undefined) return [first, ...more];
  } catch {
    // Report a corrupt certificate the same way as a missing one.
  }
  throw new UsageError(`${name} ${path} does not contain a PEM certificate; specify a file with ${tlsContents[part]}`);
}

/** Avoids `toLegacyObject`, which in Node.js 20 permanently breaks `node:tls` if that module is loaded later. */
function namesOf({ subject, subjectAltName, keyUsage }: X509Certificate): CertificateNames {
  const common = [...subject.matchAll(/^CN=(.*)$/gm)].map(([, name = '']) => name);
  return { subject: { CN: common }, subjectaltname: subjectAltName, ext_key_usage: keyUsage };
}

function parseKey(pem: Buffer, { name, path }: NamedFile): KeyObject {
  try {
    return createPrivateKey(pem);
  } catch (error) {
    const isLocked = (error as NodeJS.ErrnoException).code === 'ERR_MISSING_PASSPHRASE';
    const what = isLocked
      ? 'is protected by a passphrase; use an unencrypted key'
      : `does not contain a PEM key; specify a file with ${tlsContents.key}`;
    throw new UsageError(`${name} ${path} ${what}`);
  }
}

function checkTimes({ validFrom, validTo }: X509Certificate, { name, path }: NamedFile): void {
  const [from, to] = [Date.parse(validFrom), Date.parse(validTo)];
  if (to < Date.now()) {
    throw new UsageError(`${name} ${path} expired on ${new Date(to).toISOString()}; renew the certificate`);
  }
  if (from > Date.now()) {
    const when = new Date(from).toISOString();
    throw new UsageError(`${name} ${path} is not valid before ${when}; check the system clock`);
  }
}
