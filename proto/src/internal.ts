/** @internal Shared with the other packages of this project. Not covered by compatibility guarantees. */
export { encodeEnvelopeParts, envelopeBytes, RELEASE } from './envelope.js';
export { SharedEntries } from './shared-entries.js';
