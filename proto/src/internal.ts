/** @internal Shared with the other packages of this project. Not covered by compatibility guarantees. */
export { decodeCalls, decodeReplies, encodeCalls, encodeReplies, encodeReplyHead } from './batches.js';
export type { EncodedCall, EncodedReply } from './batches.js';
export { configurationFromProto, configurationToProto } from './configuration.js';
export { decodeMessage } from './decode-message.js';
export { encodeEnvelopeParts, envelopeBytes, PROTOCOL_VERSION, RELEASE } from './envelope.js';
export { decodeHello, decodeHelloReply, encodeHello, encodeHelloReply } from './hello.js';
export type { GroupIdentity, Hello, HelloReply, PeerAddress } from './hello.js';
export { SharedEntries } from './shared-entries.js';
export {
  allocate,
  allocatePooled,
  bytesFieldBytes,
  stringBytes,
  stringFieldBytes,
  varintBytes,
  varintFieldBytes,
  WireReader,
  WireType,
  writeString,
  writeStringField,
  writeVarint,
  writeVarintField,
} from './wire.js';
