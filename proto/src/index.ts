export { configurationFromProto, configurationToProto, snapshotFromProto, snapshotToProto } from './configuration.js';
export { DecodeError } from './decode-error.js';
export { decodeEnvelope, encodeEnvelope, PROTOCOL_VERSION } from './envelope.js';
export { decodeHello, decodeHelloReply, encodeHello, encodeHelloReply } from './hello.js';
export type { GroupIdentity, Hello, HelloReply, PeerAddress } from './hello.js';
export { decodeCalls, decodeReplies, encodeCalls, encodeReplies, encodeReplyHead } from './batches.js';
export type { EncodedCall, EncodedReply } from './batches.js';
export { isToken } from './token.js';

// The generated code, and a decoder that throws only DecodeError.
export { decodeMessage } from './decode-message.js';
export { kvV1, raftV1 } from './generated/protos.js';
