export { virtualClock, type VirtualClock } from '../../../service/test/fakes/clock.js';
