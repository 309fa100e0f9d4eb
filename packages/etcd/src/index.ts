export { allMethods } from './methods.js';
