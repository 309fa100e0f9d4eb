export { type Outcome, watch } from '../../../service/test/fakes/outcome.js';
