import assert from 'node:assert/strict';
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RaftError } from '@raft/core';
import { temporaryDirectory } from '../../support/cleanup.js';
import { freeBasePort } from '../../support/ports.js';
import { audit } from './audit.js';
import { checkCorruption } from './corruption.js';
import { Draw } from './draw.js';
import { firstStart, type StepName, steps, unsupportedSteps, varyArchiver } from './steps.js';
import { type Plan, World } from './world.js';

/** Every read opens all files of the archive, so several short runs cost less than a long one. */
const STEPS = 8;
const reports = join(import.meta.dirname, '../../../reports/archive');

/** Replaces what the seed would draw. */
export interface Choices extends Partial<Plan> {
  readonly steps?: readonly StepName[];
}

/** Any three consecutive seeds have each codec, and any four have each kind of cluster. */
function drawPlan(seed: number, draw: Draw, choices: Choices): Plan {
  const { codec = (['custom', 'json', 'structured'] as const)[seed % 3]! } = choices;
  return {
    servers: (['joinCluster', '3 nodes', '1 node', '3 nodes'] as const)[seed % 4]!,
    codec,
    migrations: draw.shuffle(['convert', 'rename', codec === 'json' ? 'codec' : 'drop']),
    bulkRows: draw.pick([10, 10, 1100]),
    passesDefinition: codec === 'custom' || draw.chance(0.5),
    ...choices,
  };
}

function drawSteps({ draw, plan }: World): StepName[] {
  const names = (Object.keys(steps) as StepName[]).filter((name) => !unsupportedSteps[plan.servers].includes(name));
  return draw.shuffle([...names, 'migrate', 'migrate', 'crashArchiver', draw.pick(names)]).slice(0, STEPS);
}

async function play(world: World, names: readonly StepName[]): Promise<void> {
  const draw = world.draw.fork();
  await firstStart(world);
  for (const name of names) {
    world.draw = draw.fork();
    // Expiry deletes the evidence.
    if (name === 'expire') await check(world);
    await varyArchiver(world);
    world.note(name);
    await steps[name](world);
    for (const { failure } of world.consumers) assert.ifError(failure);
  }
  world.draw = draw;
  await check(world);
}

async function check(world: World): Promise<void> {
  world.note('audit');
  const feed = await audit(world);
  for (let round = 0; round < 2; round++) await checkCorruption(world, feed);
}

/** Plays one seed within a test, and resolves with how often each situation occurred. */
export async function runSeed(seed: number, choices: Choices = {}): Promise<ReadonlyMap<string, number>> {
  const draw = new Draw(seed);
  const world = new World(drawPlan(seed, draw, choices), draw, temporaryDirectory(), await freeBasePort());
  try {
    await play(world, choices.steps ?? drawSteps(world));
    return world.counts;
  } catch (error) {
    // The seed does not decide the timing, so another run may pass.
    const report = join(reports, String(seed));
    rmSync(report, { recursive: true, force: true });
    mkdirSync(report, { recursive: true });
    writeFileSync(join(report, 'steps.log'), `${JSON.stringify(world.plan)}\n${world.trace.join('\n')}\n`);
    await world.close();
    cpSync(world.root, report, { recursive: true });
    const message = `run ${seed} failed: ${(error as Error).message}${(error as Error).cause instanceof RaftError ? `: ${((error as Error).cause as Error).message}` : ''}\nthe steps and the files are in reports/archive/${seed}`;
    throw new Error(message, { cause: error });
  } finally {
    await world.close();
  }
}
