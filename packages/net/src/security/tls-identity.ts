import { checkServerIdentity, createSecureContext } from 'node:tls';
import type { SecureContext, SecureContextOptions } from 'node:tls';
import { InvalidArgumentError } from '@raft/core';
import type { Logger } from '@raft/core';
import { validateCertificate } from './tls.js';
import type { CertificateNames, MutualTls } from './tls.js';

/** The certificates and key, and the secure context created from them. */
export interface TlsMaterial {
  readonly options: SecureContextOptions;
  readonly context: SecureContext;
}

type Pem = Pick<MutualTls, 'ca' | 'cert' | 'key'>;
type ServerCheck = typeof checkServerIdentity;

/** Holds this side's TLS credentials and verifies the other side's certificate. */
export class TlsIdentity {
  readonly #tls: MutualTls;
  readonly #logger: Logger;
  #pem: Pem;
  #material: TlsMaterial;

  /** Throws {@link InvalidArgumentError} for malformed certificates and keys. */
  constructor(tls: MutualTls, logger: Logger) {
    this.#tls = tls;
    this.#logger = logger;
    this.#pem = read(tls);
    try {
      this.#material = prepare(this.#pem);
    } catch (error) {
      throw new InvalidArgumentError(`invalid tls option: ${messageOf(error)}; ca, cert and key must be PEM-encoded`);
    }
  }

  /**
   * The current certificates. Returns the same object until they change. Malformed replacements are logged and ignored.
   */
  get material(): TlsMaterial {
    try {
      const pem = read(this.#tls);
      if (isSame(pem, this.#pem)) return this.#material;
      // Store the PEM before parsing it, so that invalid certificates are logged only once.
      this.#pem = pem;
      this.#material = prepare(pem);
    } catch (error) {
      this.#logger('error', `cannot load the new certificates, keeping the previous ones: ${messageOf(error)}`);
    }
    return this.#material;
  }

  get isOptional(): boolean {
    return this.#tls.optional === true;
  }

  get serverName(): string | undefined {
    return this.#tls.serverName;
  }

  /** Returns a function that verifies a server's certificate. `nodeId` is the expected node, or empty for any. */
  serverCheck(nodeId: string): ServerCheck {
    return (host, certificate) => {
      const rejection = nodeId === '' ? undefined : this.validateNode(certificate, nodeId);
      return rejection === undefined ? checkServerIdentity(host, certificate) : new Error(rejection);
    };
  }

  /**
   * Returns the reason why a certificate is not valid for this node ID, or undefined if it is valid. A plaintext
   * connection has no certificate and is accepted only if TLS is optional.
   */
  validateNode(certificate: CertificateNames | undefined, nodeId: string): string | undefined {
    const isAnyone = this.#tls.verifyNodeIds !== true || (certificate === undefined && this.isOptional);
    return isAnyone ? undefined : validateCertificate(certificate, nodeId);
  }
}

const read = ({ ca, cert, key }: MutualTls): Pem => ({ ca, cert, key });

function prepare({ ca, cert, key }: Pem): TlsMaterial {
  const options: SecureContextOptions = {
    ca: Buffer.from(ca),
    cert: Buffer.from(cert),
    key: Buffer.from(key),
    // Set explicitly, because a Node.js flag can lower the default.
    minVersion: 'TLSv1.2',
  };
  return { options, context: createSecureContext(options) };
}

function isSame(one: Pem, other: Pem): boolean {
  const parts = ['ca', 'cert', 'key'] as const;
  return parts.every((part) => one[part] === other[part] || Buffer.from(one[part]).equals(Buffer.from(other[part])));
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
