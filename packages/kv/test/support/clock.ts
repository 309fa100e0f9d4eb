export { virtualClock } from '../../../../tests/support/virtual-clock.js';
