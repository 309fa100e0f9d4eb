import { createServer } from 'node:http';
import { NestFactory } from '@nestjs/core';
import { monitor } from '@raft/monitor';
import { AppModule } from './app.module.js';
import { CLUSTER } from './cluster.module.js';

async function bootstrap() {
  const app = await NestFactory.create(AppModule);
  app.enableShutdownHooks(); // otherwise SIGTERM ends the process without a handover
  // By default, the dashboard needs no token, so it has its own port. On the application's port, an open dashboard would
  // also keep NestJS from shutting down.
  createServer(monitor(app.get(CLUSTER))).listen(Number(process.env['DASHBOARD_PORT'] ?? 7101), '127.0.0.1');
  await app.listen(process.env['PORT'] ?? 3000);
}
void bootstrap();
