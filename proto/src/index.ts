export { DecodeError } from './decode-error.js';
export { decodeEnvelope, encodeEnvelope } from './envelope.js';
export { kvV1, raftV1 } from './generated/protos.js';
