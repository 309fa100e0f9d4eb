import { expect, it } from 'vitest';
import { NodeDisk } from '../../src/simulator/node/cluster/disk.js';
import { SimulatedStorage } from '../../src/simulator/node/cluster/storage.js';
import { EventQueue } from '../../src/simulator/shared/event-queue.js';
import { Process } from '../../src/simulator/shared/process.js';
import { Rng } from '../../src/simulator/shared/rng.js';
import { entry } from './scripted-nodes.js';

// A state machine that yields to the real event loop can resume after its simulated process has crashed.
it('the storage of a crashed process does not reach the disk', async () => {
  const [agenda, rng, delay] = [new EventQueue(), new Rng(1), { min: 1, max: 1 }];
  const disk = new NodeDisk({ syncMs: delay, readMs: delay }, agenda, rng);
  const process = new Process(agenda, rng, { clockRate: 1, turnDelayMs: delay });
  const storage = new SimulatedStorage(disk, process, agenda);
  const runEvents = (): void => {
    while (agenda.isDue(1000)) agenda.runNext();
  };
  const opened = storage.open({ clusterId: 'c', groupId: 'g', nodeId: '1' });
  runEvents();
  await opened;
  void storage.append({ entries: [entry(1, 1)] });
  runEvents();

  process.kill();
  void storage.append({ entries: [entry(2, 1)] });
  runEvents();
  expect([storage.isOpen, disk.written.lastIndex]).toEqual([false, 1]);
});
