import type { Tokens } from '@raft/service';
import type { MonitoredTls } from './readiness.js';

export interface MonitorOptions {
  /**
   * `/status`, `/metrics` and `/events` require one of these tokens, with any role, as a bearer token. Default: anyone
   * who can connect may read them, but only clients on this machine see the names of tables, locks, jobs and owners.
   */
  readonly tokens?: Tokens | undefined;
  /**
   * Without `tokens`, shows those names to other machines too. Set this if your server authenticates requests before it
   * calls the monitor. Default: false.
   */
  readonly insecure?: boolean | undefined;
  /**
   * Additional host names that requests may use, such as a reverse proxy's name. IP addresses, `localhost`, the
   * machine's name and the host of the node's own address are always allowed.
   */
  readonly hosts?: readonly string[] | undefined;
  /**
   * Shows the names of locks and jobs on the dashboard, with each job's pattern and last error, and the names of jobs
   * with a problem in `/metrics`. Default: false.
   */
  readonly showNames?: boolean | undefined;
  /**
   * Serves the rows of `defineTables` at `/rows`, to a token with the `admin` role, and links to that page from the dashboard.
   * Each page of 50 rows is a linearizable read, so it needs a quorum. Requires `tokens`. Default: false.
   */
  readonly showRows?: boolean | undefined;
  /** The application's version, for `/status` and `raft_build_info`. Default: empty. */
  readonly version?: string | undefined;
  /** The maximum number of concurrent `/events` streams. Further requests get status 503. Default: 128. */
  readonly maxViewers?: number | undefined;
  /** Exports `raft_tls_certificate_expiry_timestamp_seconds`, and fails `/readyz` after that time. Default: none. */
  readonly tls?: MonitoredTls | undefined;
}
