/** A spawned process failed. The message gives the cause and where to find details. */
export class ClusterError extends Error {
  override readonly name = 'ClusterError';
}
