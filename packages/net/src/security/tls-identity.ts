import { isIP } from 'node:net';
import nodeTls, { checkServerIdentity, createSecureContext } from 'node:tls';
import type { ConnectionOptions, SecureContext, SecureContextOptions, SecureVersion } from 'node:tls';
import { isDeepStrictEqual, types } from 'node:util';
import { InvalidArgumentError } from '@raft/core';
import type { Logger } from '@raft/core';
import { guardLogger, wrongType } from '@raft/core/internal';
import { readUsages } from './certificate-usages.js';
import { parseRevocationLists } from './revocation.js';
import { checkTlsOptions } from './tls-options.js';
import { otherServerNames, validateCertificate, validatePurpose } from './tls.js';
import type { CertificateNames, NamedTls, TlsConfig } from './tls.js';

/** The certificates and key, and the secure context created from them. */
export interface TlsMaterial {
  readonly options: SecureContextOptions;
  readonly context: SecureContext;
}

type Pem = Pick<TlsConfig, 'ca' | 'cert' | 'key' | 'crl'>;
const parts = ['ca', 'cert', 'key'] as const;
type ServerCheck = typeof checkServerIdentity;

/**
 * Returns the stricter of `requested` and the default of Node.js, which `--tls-min-v1.3` raises. It is never below
 * TLS 1.2, although other flags lower that default.
 */
export function minTlsVersion(requested?: string): SecureVersion {
  // A named import would miss an application's assignment to the default.
  return requested === 'TLSv1.3' || nodeTls.DEFAULT_MIN_VERSION === 'TLSv1.3' ? 'TLSv1.3' : 'TLSv1.2';
}

/** Holds this side's TLS credentials and verifies the other side's certificate. */
export class TlsIdentity {
  /** Whether inbound connections need a certificate. If not, the transport must require tokens. */
  readonly requiresCertificate: boolean;
  readonly #tls: NamedTls;
  readonly #required: readonly (keyof Pem)[];
  readonly #minVersion: SecureVersion;
  readonly #logger: Logger;
  #pem: Pem;
  #material: TlsMaterial;

  /** Throws {@link InvalidArgumentError} for missing or malformed certificates and keys. A `client` never listens. */
  constructor(tls: TlsConfig, logger: Logger, side: 'server' | 'client' = 'server') {
    checkTlsOptions(tls);
    this.requiresCertificate = tls.clientAuth !== 'token';
    this.#required = side === 'client' ? [] : this.requiresCertificate ? parts : ['cert', 'key'];
    this.#tls = tls;
    this.#logger = guardLogger(logger);
    this.#minVersion = minTlsVersion(tls.minVersion);
    this.#pem = read(tls);
    try {
      this.#material = prepare(this.#pem, this.#required, this.#minVersion);
    } catch (error) {
      throw new InvalidArgumentError(
        `invalid tls option: ${messageOf(error)}; ca, cert, key and crl must be PEM-encoded`,
      );
    }
  }

  /**
   * The current certificates. Returns the same object until they change. Malformed replacements are logged and ignored.
   */
  get material(): TlsMaterial {
    try {
      const pem = read(this.#tls);
      if (isDeepStrictEqual(pem, this.#pem)) return this.#material;
      // Store the PEM before parsing it, so that invalid certificates are logged only once.
      this.#pem = pem;
      this.#material = prepare(pem, this.#required, this.#minVersion);
    } catch (error) {
      this.#logger('error', `cannot load the new certificates, keeping the previous ones: ${messageOf(error)}`, {
        event: 'tls_reload_failed',
        error,
      });
    }
    return this.#material;
  }

  get isOptional(): boolean {
    return this.#tls.optional === true;
  }

  get serverName(): string | undefined {
    return this.#tls.serverName;
  }

  /** Returns the options of `tls.connect` for the server at `host`. `nodeId` is the expected node, or empty for any. */
  connectOptions(host: string, nodeId: string): ConnectionOptions {
    const name = this.serverName ?? host;
    const check = this.serverCheck(nodeId);
    return {
      secureContext: this.material.context,
      // SNI allows neither IP addresses nor a trailing dot (RFC 6066, section 3).
      ...(isIP(name) === 0 ? { servername: name.replace(/\.$/, '') } : {}),
      checkServerIdentity: (_, certificate) => check(name, certificate),
      // Set explicitly, because NODE_TLS_REJECT_UNAUTHORIZED=0 would let any server collect tokens.
      rejectUnauthorized: true,
    };
  }

  /** Returns a function that verifies a server's certificate. `nodeId` is the expected node, or empty for any. */
  serverCheck(nodeId: string): ServerCheck {
    return (host, certificate) => {
      const rejection = nodeId === '' ? undefined : this.validateNode(certificate, nodeId);
      if (rejection !== undefined) return new Error(rejection);
      const isNamed = this.#tls[otherServerNames]?.some((name) => checkServerIdentity(name, certificate) === undefined);
      return isNamed === true ? undefined : checkServerIdentity(host, certificate);
    };
  }

  /**
   * Returns the reason why a certificate is not valid for this node ID, or undefined if it is valid. A plaintext
   * connection has no certificate and is accepted only if TLS is optional.
   */
  validateNode(certificate: CertificateNames | undefined, nodeId: string): string | undefined {
    // No certificate contains a generated ID, but a client must still not act as a member.
    const withoutIds = this.#tls[otherServerNames] === undefined ? undefined : validatePurpose;
    const validate = this.#tls.verifyNodeIds === true ? validateCertificate : withoutIds;
    if (validate === undefined || (certificate === undefined && this.isOptional)) return undefined;
    // Deno omits `ext_key_usage`, which would let a client certificate pass as a node.
    const { raw } = (certificate ?? {}) as { readonly raw?: Uint8Array };
    return validate(raw ? { ...certificate, ext_key_usage: readUsages(raw).purposes } : certificate, nodeId);
  }
}

/** Copies arrays, so that a change to their entries counts as a rotation. */
const read = ({ ca, cert, key, crl }: TlsConfig): Pem => ({ ca: copy(ca), cert, key, crl: copy(crl) });
const copy = (pem: Pem['ca']): Pem['ca'] => (Array.isArray(pem) ? [...pem] : pem);

/** Checks `required` on every rotation too: a server that lost its `ca` would accept certificates from public CAs. */
function prepare(pem: Pem, required: readonly (keyof Pem)[], minVersion: SecureVersion): TlsMaterial {
  const { ca, cert, key, crl } = pem;
  const isPaired = (cert === undefined) === (key === undefined);
  const missing = (isPaired ? required : (['cert', 'key'] as const)).find((part) => pem[part] === undefined);
  if (missing !== undefined) throw new Error(`${missing} is missing`);
  const options: SecureContextOptions = {
    ...(ca !== undefined && { ca: caBytes(ca) }),
    ...(cert !== undefined && key !== undefined && { cert: toBuffer('cert', cert), key: keyBytes(key) }),
    ...(crl !== undefined && { crl: revocationLists(crl) }),
    minVersion,
  };
  return { options, context: createSecureContext(options) };
}

function caBytes(ca: unknown): Buffer | Buffer[] {
  if (!Array.isArray(ca)) return toBuffer('ca', ca);
  // Reject this here, so that no runtime can treat it as an omitted `ca` and trust the public CAs.
  if (ca.length === 0) throw new Error('ca is an empty array');
  return ca.map((entry, index) => toBuffer(`ca[${index}]`, entry));
}

function revocationLists(crl: unknown): string[] {
  const texts = [crl].flat().map((entry) => toBuffer('crl', entry).toString());
  try {
    // An entry without a list, such as a file name or DER, must not be skipped.
    if (!texts.every((text) => text.includes('X509 CRL'))) throw new Error('does not contain a PEM revocation list');
    return parseRevocationLists(texts.join('\n'));
  } catch (cause) {
    throw new Error(`crl ${messageOf(cause)}`, { cause });
  }
}

function keyBytes(key: unknown): Buffer {
  const bytes = toBuffer('key', key);
  if (/BEGIN ENCRYPTED|Proc-Type: 4,ENCRYPTED/.test(bytes.toString()))
    throw new Error('key is encrypted, and passphrases are not supported');
  return bytes;
}

/** Checks the type first, because `Buffer.from` turns each entry of an array into one byte. */
function toBuffer(name: string, pem: unknown): Buffer {
  if (typeof pem === 'string') return Buffer.from(pem);
  if (types.isUint8Array(pem) || types.isArrayBuffer(pem)) return Buffer.from(new Uint8Array(pem));
  throw wrongType(name, 'a string or Uint8Array', pem);
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
