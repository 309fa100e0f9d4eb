/** The connection of a call ended before the response arrived. */
export class LostCallError extends Error {
  override readonly name = 'LostCallError';
  /** False if the call never reached the node. */
  readonly maybeDone: boolean;

  constructor(maybeDone: boolean) {
    super(maybeDone ? 'the connection was lost' : 'the node is unreachable');
    this.maybeDone = maybeDone;
  }
}
