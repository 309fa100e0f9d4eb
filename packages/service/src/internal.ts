/** @internal Building blocks for the @raft/kv service and client. Not covered by compatibility guarantees. */
export { checkTimeout } from './check-timeout.js';
export { ClusterClient } from './client/cluster-client.js';
export { Dispatcher } from './client/dispatcher.js';
export type { PreparedRequest, Protocol } from './client/request.js';
export { detached } from './detached.js';
export { HistoryChangedError } from './errors.js';
export { callHandler } from './server/call-handler.js';
export { clusterRoutes } from './server/cluster-routes.js';
export { ServiceContext } from './server/context.js';
export type { Route, RouteOptions, Routes } from './server/route.js';
export { ResponseThrottle, TaskThrottle, whenRoom } from './server/throttle.js';
export { nextIteration } from './event-loop.js';
export { withMessage } from './wire/errors.js';
export { parseReadLevel, readLevelFrom, readLevelToProto } from './wire/read-level.js';
export { headerBytes, protoRequest, sessionWithin, writeHeader } from './wire/request.js';
export type { EncodeRequest } from './wire/request.js';
export { clusterResponseFrom, encodeError, encodeResponse } from './wire/response.js';
export type { ClusterResponse, ErrorResponse, ResponseBody } from './wire/response.js';
