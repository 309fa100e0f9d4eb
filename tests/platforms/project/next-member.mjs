import { startMember } from './member.mjs';

globalThis.member = await startMember();
process.once('SIGTERM', () => {
  void globalThis.member.cluster.close().then(() => {
    console.log('cluster closed');
    process.exit(0);
  });
});
