import { connect, isIPv6 } from 'node:net';
import type { Socket } from 'node:net';
import { Client, status as Status } from '@grpc/grpc-js';
import type { ChannelOptions, ClientDuplexStream, Metadata, StatusObject } from '@grpc/grpc-js';
import type { Address, Clock, Timer } from '@raft/core';
import { DecodeError } from '@raft/proto';
import type { Hello, HelloReply } from '@raft/proto';
import { parseAddress } from '@raft/net';
import { dialEither, lookupHost, replyFailure, socketFailure, validateReply } from '@raft/net/internal';
import type { DialledLink, LinkEnd, TlsIdentity } from '@raft/net/internal';
import { asBuffer } from './bytes.js';
import { OwnedCredentials } from './tls.js';
import { helloMetadata, replyFrom } from './handshake.js';
import type { Limits } from './limits.js';
import { checksPerTimeout, neverMs, Liveness } from './liveness.js';
import { windowBytes } from './flow-control.js';

/** Pings and acknowledgements take less than this. */
const longMessageBytes = 16_384;

export type ClientStream = ClientDuplexStream<Uint8Array, Uint8Array>;

export interface DialContext {
  readonly limits: Limits;
  readonly clock: Clock;
  readonly tls: TlsIdentity | undefined;
}

export interface DialOptions extends DialContext {
  readonly address: Address;
  /** The method of the stream: `/package.Service/Method`. */
  readonly path: string;
  readonly hello: Hello;
  /**
   * Closes the connection after this many milliseconds without any bytes from the other side. Default
   * `limits.silenceTimeoutMs`.
   */
  readonly keepAliveMs?: number;
  /** The other side accepted the handshake. Nothing can be written before. */
  readonly opened: (stream: ClientStream, reply: HelloReply) => void;
  /** A message after the handshake. The function may throw `DecodeError`, which closes the stream. */
  readonly message: (bytes: Uint8Array) => void;
  /**
   * Called regularly while something long arrives, so that this side can send a sign of life: its answers to pings are
   * delayed then.
   */
  readonly receiving?: (stream: ClientStream) => void;
  /** Called once, even if the stream never opened. Never called within `dial`. */
  readonly closed: (end: LinkEnd) => void;
}

/**
 * Opens a stream on a connection of its own, and performs the handshake. Throws {@link InvalidArgumentError} for a
 * malformed address.
 */
export function dial(options: DialOptions): DialledLink {
  const { tls, closed } = options;
  if (tls?.isOptional !== true) return new Dialled(options);
  return dialEither<LinkEnd>(
    (isSecure, ended) => new Dialled({ ...options, tls: isSecure ? tls : undefined, closed: ended }),
    closed,
  );
}

/** An outgoing stream, open or still connecting. */
class Dialled implements DialledLink {
  readonly #options: DialOptions;
  readonly #credentials: OwnedCredentials;
  readonly #metadata: Metadata;
  #state: 'dialling' | 'open' | 'refused' | 'closed' = 'dialling';
  /** Checks that a server listens, before grpc-js connects: its attempts can be neither limited nor cancelled. */
  #probe: Socket | undefined;
  #client: Client | undefined;
  #stream: ClientStream | undefined;
  /** Bytes that the connection had received when the last message was complete. */
  #readBytes = 0;
  /** For the handshake, later for checks of the connection. */
  #timer: Timer;

  constructor(options: DialOptions) {
    const { clock, limits, tls, hello } = options;
    this.#options = options;
    this.#metadata = helloMetadata(hello);
    const { host, port } = parseAddress(options.address);
    this.#credentials = new OwnedCredentials(tls, { host, nodeId: hello.targetId });
    const probe = connect({ host, port, lookup: lookupHost });
    this.#probe = probe;
    probe.on('error', (error) => this.destroy(describe(error), socketFailure(error)));
    probe.once('connect', () => this.#open(probe));
    this.#timer = clock.setTimer(clock.now() + limits.handshakeTimeoutMs, () =>
      this.destroy(`no handshake within ${limits.handshakeTimeoutMs} ms`),
    );
  }

  /** A long message is arriving. */
  get isReceiving(): boolean {
    return this.receivedBytes - this.#readBytes > longMessageBytes;
  }

  get receivedBytes(): number {
    return this.#credentials.socket?.bytesRead ?? 0;
  }

  /** Ends the stream; the other side closes it once it has read everything. */
  finish(): void {
    if (this.#state === 'open') this.#stream?.end();
  }

  /** Closes at once. */
  destroy(reason: string, failure?: LinkEnd['failure']): void {
    if (this.#state === 'closed') return;
    const opened = this.#state === 'open';
    const refused = this.#state === 'refused';
    this.#state = 'closed';
    this.#timer.cancel();
    this.#probe?.destroy();
    this.#stream?.cancel();
    this.#client?.close();
    this.#credentials.destroy();
    this.#options.closed({ reason, opened, refused, failure });
  }

  #open(probe: Socket): void {
    const { path } = this.#options;
    const target = targetOf(probe);
    probe.destroy();
    this.#probe = undefined;
    if (this.#state === 'closed') return;
    this.#client = new Client(target, this.#credentials, channelOptions(this.#options));
    const stream = this.#client.makeBidiStreamRequest<Uint8Array, Uint8Array>(
      path,
      asBuffer,
      (bytes) => bytes,
      this.#metadata,
    );
    this.#stream = stream;
    stream.on('metadata', (metadata) => this.#onReply(metadata));
    stream.on('data', (bytes: Uint8Array) => {
      this.#readBytes = this.#credentials.socket?.bytesRead ?? 0;
      this.#guard(() => this.#options.message(bytes));
    });
    // The status event reports the error as well.
    stream.on('error', () => {});
    stream.on('status', (status) => this.#onStatus(status));
  }

  #onReply(metadata: Metadata): void {
    this.#guard(() => {
      const reply = replyFrom(metadata);
      if (this.#state !== 'dialling') return;
      if (reply === undefined) return this.#reject('it is not a Raft node');
      const rejection = validateReply(this.#options.hello, reply);
      if (rejection !== undefined) return this.#reject(rejection, reply);
      this.#timer.cancel();
      this.#state = 'open';
      this.#scheduleCheck();
      if (this.#stream !== undefined) this.#options.opened(this.#stream, reply);
    });
  }

  #onStatus({ code, details, metadata }: StatusObject): void {
    this.#guard(() => {
      if (this.#state !== 'dialling') return;
      const reply = replyFrom(metadata);
      if (reply !== undefined) this.#reject(validateReply(this.#options.hello, reply) ?? details, reply);
      else if (code === Status.UNIMPLEMENTED) this.#reject(details);
    });
    if (code === Status.OK) return this.destroy('closed by the other side', 'closed');
    const failure = details.includes(handshakeFailed) ? 'otherTransport' : undefined;
    this.destroy(`${Status[code] ?? code}: ${plain(details)}`, failure);
  }

  /** Checks the connection regularly. */
  #scheduleCheck(): void {
    const { clock, limits, keepAliveMs = limits.silenceTimeoutMs, receiving } = this.#options;
    const { socket } = this.#credentials;
    if (socket === undefined) return;
    const stepMs = keepAliveMs / checksPerTimeout;
    const liveness = new Liveness(socket, clock.now());
    const check = (dueAt: number): void => {
      const now = clock.now();
      const { silentMs, isReceiving } = liveness.check(now, now - dueAt > stepMs);
      if (silentMs > keepAliveMs - stepMs) return this.destroy(`no sign of life for ${keepAliveMs} ms`);
      if (isReceiving && this.#stream?.writable === true) receiving?.(this.#stream);
      arm();
    };
    const arm = (): void => {
      const dueAt = clock.now() + stepMs;
      this.#timer = clock.setTimer(dueAt, () => check(dueAt));
    };
    arm();
  }

  #reject(reason: string, reply?: HelloReply): void {
    this.#state = 'refused';
    this.destroy(reason, reply && replyFailure(this.#options.hello, reply));
  }

  /** Malformed input closes this stream and affects nothing else. */
  #guard(read: () => void): void {
    if (this.#state === 'closed') return;
    try {
      read();
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.destroy(error.message);
    }
  }
}

/**
 * Returns the numeric address that the probe has reached. grpc-js would look the name up again, in threads that the
 * disk needs, and fails with some names.
 */
function targetOf({ remoteAddress = '', remotePort = 0 }: Socket): string {
  return isIPv6(remoteAddress) ? `ipv6:[${remoteAddress}]:${remotePort}` : `ipv4:${remoteAddress}:${remotePort}`;
}

function channelOptions({ address, limits, keepAliveMs = limits.silenceTimeoutMs }: DialOptions): ChannelOptions {
  return {
    'grpc.default_authority': address,
    // One connection of its own with a single attempt: the caller decides when to try again.
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_retries': 0,
    'grpc.service_config_disable_resolution': 1,
    'grpc.enable_http_proxy': 0,
    'grpc.enable_channelz': 0,
    'grpc-node.flow_control_window': windowBytes,
    'grpc.max_send_message_length': limits.maxMessageBytes,
    'grpc.max_receive_message_length': limits.maxMessageBytes,
    'grpc.keepalive_time_ms': Math.ceil(keepAliveMs / checksPerTimeout),
    'grpc.keepalive_timeout_ms': neverMs,
  };
}

/**
 * Text fallback: grpc-js reports every failed connection attempt as UNAVAILABLE. Only this text shows that the server
 * accepted the connection but did not respond with HTTP/2.
 */
const handshakeFailed = 'No connection established. Last error: Failed to connect';

/** Removes the time of the attempt, which grpc-js adds, so that the same error has the same text each time. */
function plain(details: string): string {
  // The probe has shown that a server listens.
  const known = details.replace(
    handshakeFailed,
    'it does not speak gRPC as this side does: has it another transport, or TLS?',
  );
  return known.replace(/ \(\d{4}-[\d-]+T[\d:.]+Z\)/g, '').replace(/\. Resolution note: $/, '');
}

function describe(error: NodeJS.ErrnoException): string {
  // A host name with several addresses causes one error for each.
  if (error instanceof AggregateError) return error.errors.map((each) => describe(each as Error)).join(', ');
  return error.message;
}
