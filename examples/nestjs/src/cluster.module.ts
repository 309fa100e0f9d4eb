import { Controller, Global, HttpException, Inject, Injectable, Module, Post, UseGuards } from '@nestjs/common';
import type { CanActivate, ExecutionContext, OnApplicationBootstrap, OnApplicationShutdown } from '@nestjs/common';
import { rateLimitStore, type RateLimitStore } from '@raft/adapters/express-rate-limit';
import { joinCluster, type SharedCluster } from '@raft/embedded';

export const CLUSTER = Symbol('cluster');
const limit = 100;

// Counts per instance during an outage. You do not need to install express-rate-limit.
// Behind a proxy, set `trust proxy`, or all clients share one limit.
@Injectable()
export class RateLimitGuard implements CanActivate {
  private readonly store: RateLimitStore;

  constructor(@Inject(CLUSTER) cluster: SharedCluster) {
    this.store = rateLimitStore(cluster.kv, { prefix: 'rate/all/', localFallback: true });
    this.store.init({ windowMs: 60_000, limit });
  }

  async canActivate(context: ExecutionContext) {
    const http = context.switchToHttp();
    const { totalHits, resetTime } = await this.store.increment(http.getRequest().ip);
    if (totalHits <= limit) return true;
    const seconds = Math.max(1, Math.ceil((resetTime.getTime() - Date.now()) / 1000));
    http.getResponse().header('Retry-After', String(seconds));
    throw new HttpException('Too Many Requests', 429);
  }
}

@Controller('reports')
@UseGuards(RateLimitGuard)
export class ReportsController {
  constructor(@Inject(CLUSTER) private readonly cluster: SharedCluster) {}

  @Post()
  rebuild() {
    return this.cluster.kv.withLock('rebuild', async ({ token }) => ({ token }), { timeoutMs: 30_000 });
  }
}

const { DISCOVER: discover, LISTEN: listen, CLUSTER_TOKEN: clusterToken } = process.env;
const directory = process.env['DATA_DIR'] ?? 'data/single';
// `thread` keeps the locks while a request blocks the event loop. To use raft-client, also set `clientTokens`.
const useFactory = () => joinCluster({ discover, listen, clusterToken, directory, thread: true });

@Global()
@Module({ providers: [{ provide: CLUSTER, useFactory }], controllers: [ReportsController], exports: [CLUSTER] })
export class ClusterModule implements OnApplicationBootstrap, OnApplicationShutdown {
  constructor(@Inject(CLUSTER) private readonly cluster: SharedCluster) {}

  onApplicationBootstrap() {
    this.cluster.cron('report', '*/5 * * * * *', ({ scheduledAt }) => console.log('sending report', scheduledAt));
  }

  // NestJS calls this hook after the last request has finished. onModuleDestroy would be too early.
  async onApplicationShutdown() {
    await this.cluster.close();
  }
}
