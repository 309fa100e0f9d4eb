import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { launch } from '../../../../tests/process/support/programs.js';
import { modes } from '../../../../tests/support/modes.js';
import { swept } from '../../../../tests/support/tier.js';
import { temporaryDirectory } from '../support.js';
import { Events, workerFile } from './events.js';

const version = '7.0.4';

it.for(swept(modes))(
  'four pm2 workers survive reload, scale, restart and kill -9 of the host (thread: $thread)',
  { timeout: 900_000 },
  async (mode) => {
    const directory = await temporaryDirectory();
    const events = new Events(directory);
    const flags = ['--prefix', directory, '--ignore-scripts', '--no-audit', '--no-fund', '--no-update-notifier'];
    // Unlike `launch`, this keeps the variables that configure the registry and its certificates.
    await promisify(execFile)('npm', ['install', `pm2@${version}`, '--prefer-offline', ...flags], { timeout: 300_000 });

    const env = {
      PM2_HOME: join(directory, 'pm2'),
      PM2_DISCRETE_MODE: 'true',
      PM2_DISABLE_VERSION_CHECK: 'true',
      PM2_NO_INTERACTION: 'true',
    };
    const pm2 = async (...args: string[]): Promise<void> => {
      const bin = join(directory, 'node_modules/pm2/bin/pm2');
      expect(await launch(process.execPath, [bin, ...args], { env, cwd: directory }).ended).toMatchObject({ code: 0 });
    };
    // pm2 checks for updates on its first run unless this file exists.
    mkdirSync(env.PM2_HOME);
    writeFileSync(join(env.PM2_HOME, 'touch'), '');
    onTestFinished(() => pm2('kill'));
    const app = {
      name: 'app',
      script: workerFile,
      exec_mode: 'cluster',
      instances: 4,
      wait_ready: true,
      kill_timeout: 15_000,
      env: { EVENTS: events.file, OPTIONS: JSON.stringify({ ...mode, directory: join(directory, 'data') }) },
    };
    writeFileSync(join(directory, 'ecosystem.json'), JSON.stringify({ apps: [app] }));

    const step = async (name: string, workers: number, act: () => unknown): Promise<number[]> => {
      const from = events.all().length;
      await act();
      const pids = await events.working(workers);
      const valuesOf = (wanted: string): number[] =>
        events.all().flatMap(({ type, value }, at) => (at >= from && type === wanted ? Number(value) : []));
      const pauseMs = Math.max(0, ...valuesOf('pause'));
      const pause = pauseMs === 0 ? 'under 50' : pauseMs;
      console.log(
        `${name}: ${valuesOf('counted').length} writes, ${valuesOf('hosting').length} new hosts, slowest write ${pause} ms`,
      );
      return pids;
    };
    const started = await step('start', 4, () => pm2('start', 'ecosystem.json'));
    const reloaded = await step('reload', 4, () => pm2('reload', 'app'));
    expect(reloaded.filter((pid) => started.includes(pid))).toEqual([]);
    await step('scale to 6', 6, () => pm2('scale', 'app', '6'));
    await step('scale to 1', 1, () => pm2('scale', 'app', '1'));
    await step('scale to 4', 4, () => pm2('scale', 'app', '4'));
    await step('restart', 4, () => pm2('restart', 'app'));
    for (let kills = 0; kills < 3; kills++) await step('kill -9 of the host', 4, () => events.kill(events.host));
    await pm2('stop', 'app');
    events.verify();
    const workers = new Set(events.of('counted').map(({ pid }) => pid));
    expect(events.of('closed').length + events.of('killed').length).toBe(workers.size);
  },
);
