import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { TestContext } from 'vitest';
import { Network } from '../process/support/machines.js';
import type { Machine } from '../process/support/machines.js';
import { read } from '../repo/files.js';
import { isLong, runsGateCases } from '../support/tier.js';
import { blocksOf } from './documents.js';

type Body = (network: Network, context: TestContext) => Promise<void>;

/** Declares a test on an isolated network. Each takes several seconds, so the merge gate runs only those that it names. */
export function recipe(title: string, body: Body, tier: 'gate' | 'long' = 'long'): void {
  if (tier === 'gate' ? runsGateCases : isLong)
    test(title, { timeout: 300_000 }, (context) => body(new Network(context), context));
}

/** Returns the page's first code block that contains `part`. */
export const blockWith = (page: string, part: string): string =>
  blocksOf(page).find(({ text }) => text.includes(part))?.text ??
  expect.unreachable(`${page} has no block with ${part}`);

/** Returns the page's first inline code that starts with `prefix`. */
export const inlineCode = (page: string, prefix: string): string =>
  read(page)
    .split('`')
    .find((span) => span.startsWith(prefix)) ?? expect.unreachable(`${page} has no code that starts with ${prefix}`);

/** Replaces a part of a recipe, which must exist. */
export function edit(text: string, from: string, to: string): string {
  expect(text).toContain(from);
  return text.replace(from, () => to);
}

/** Copies the files that commands have created in a directory of one machine to the working directory of others. */
export function distribute(from: Machine, machines: readonly Machine[], directory = '.'): void {
  for (const name of readdirSync(from.pathOf(directory))) {
    const path = from.pathOf(join(directory, name));
    if (statSync(path).isFile()) for (const machine of machines) machine.write(name, readFileSync(path));
  }
}

/** Expects that a client without credentials cannot write to the cluster at `address`, which must be serving. */
export async function expectProtected(machine: Machine, address: string, transport: string): Promise<void> {
  const command = `raft-client set key value --peers ${address} --transport ${transport} --timeout 60s`;
  const outcome = await machine.start(command).ended;
  expect(outcome).toMatchObject({ stdout: '', stderr: expect.stringMatching(/token|TLS/) });
}
