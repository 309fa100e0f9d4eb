/** @internal Shared with the other packages of this project. Not covered by the compatibility guarantee. */
export { serveSocket, socketConnector } from './local-socket.js';
export type { SocketServer } from './local-socket.js';
