import { Module } from '@nestjs/common';
import { ClusterModule } from './cluster.module.js';

// For a shared cache, install keyv@5, and import `CacheModule.register({ stores: [cache] })`, where `cache` is a Keyv
// instance with the store of `@raft/adapters/keyv`.
@Module({ imports: [ClusterModule] })
export class AppModule {}
