// Shared with `raft-client`. It can change in any release.

export { parsePoint, pointForms } from './readers/parse-point.js';
