import { ServerCluster } from './cluster.js';

export { connectors } from './cluster.js';

/** {@link ServerCluster} with the method names that the tests of `raft-client` use. */
export class ServerFleet extends ServerCluster {
  startFounder(id: string, _peers: unknown): void {
    this.start(id);
  }

  startJoining(id: string): void {
    this.start(id);
  }

  override leader(): Promise<string> {
    return this.latestLeader();
  }
}
