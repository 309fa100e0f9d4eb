import { expect, it } from 'vitest';
import { post, serve } from './port-support.js';

it('reports a positive database size without `memory`, because etcdctl divides by it', async () => {
  const { body } = await post(await serve(), '/v3/maintenance/status');
  expect(body).toMatchObject({ dbSize: '1', dbSizeInUse: '1' });
});
