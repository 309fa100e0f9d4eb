/** @internal Shared with the other packages of this project. Not covered by compatibility guarantees. */
export { encodeEnvelopeWith } from './envelope.js';
