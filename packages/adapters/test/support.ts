import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { type Cluster, joinCluster } from '@raft/embedded';
import type { Express } from 'express';
import { afterAll, onTestFinished } from 'vitest';

/** Starts a cluster of one for all tests in the file. */
export async function startKv(): Promise<Cluster['kv']> {
  const cluster = await joinCluster({ ephemeral: true, logger() {} });
  afterAll(() => cluster.close());
  return cluster.kv;
}

/** Serves an application until the test ends, and returns its URL. */
export async function serve(app: Express): Promise<string> {
  const server = app.listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
