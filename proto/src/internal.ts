/** @internal Shared with the other packages of this project, and outside the compatibility promise. */
export { encodeEnvelopeWith } from './envelope.js';
