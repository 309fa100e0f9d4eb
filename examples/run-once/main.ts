// One of three instances that share a cron schedule. Each scheduled run happens on only one of them.
import { joinCluster } from '@raft/embedded';
import { Cron } from 'croner';

const id = process.argv[2];
const port = Number(process.env['PORT'] ?? 7000);
const peers = { 1: `127.0.0.1:${port + 1}`, 2: `127.0.0.1:${port + 2}`, 3: `127.0.0.1:${port + 3}` };

// Without an id, this is a single node, as on a developer's laptop.
const cluster = await joinCluster(
  id === undefined ? { directory: '.data/single' } : { id, peers, directory: `.data/${id}` },
);

const cron = new Cron(
  '*/2 * * * * *',
  { catch: (error) => console.error(`the run failed: ${String(error)}`) },
  async () => {
    // All instances must derive the same name for a run. Croner can fire late but never early, so round down.
    const scheduled = new Date(Math.floor(Date.now() / 2000) * 2000).toISOString();
    await cluster.kv.once(
      `report/${scheduled}`,
      ({ token }) => {
        console.log(`sending the report for ${scheduled} with token ${token}`);
      },
      { timeoutMs: 60_000, rememberMs: 600_000 },
    );
  },
);

function stop(): void {
  cron.stop();
  void cluster.close();
}
process.once('SIGINT', stop).once('SIGTERM', stop);
