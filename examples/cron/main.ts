// One of three instances that share a cron schedule. Each scheduled run happens on only one of them.
import { joinCluster } from '@raft/embedded';

const id = process.argv[2];
const port = Number(process.env['PORT'] ?? 7000);
const peers = { 1: `127.0.0.1:${port + 1}`, 2: `127.0.0.1:${port + 2}`, 3: `127.0.0.1:${port + 3}` };

// Without an id, this is a single node, as on a developer's laptop.
const cluster = await joinCluster(
  id === undefined ? { directory: '.data/single' } : { id, peers, directory: `.data/${id}` },
);

cluster.cron(
  'report',
  '*/2 * * * * *',
  ({ scheduledAt, attempt }) => console.log(`sending the report for ${scheduledAt.toISOString()}, attempt ${attempt}`),
  // If this instance dies during a run, another one takes over after `ttlMs`.
  { ttlMs: 3000 },
);

const stop = (): void => void cluster.close();
process.once('SIGINT', stop).once('SIGTERM', stop);
