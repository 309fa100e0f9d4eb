import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { seed as defaultSeed } from '../support/seed.js';
import { corpusText } from './corpus.js';
import { cpuMs, examine, Inputs, usedBytes } from './examine.js';
import type { Parser } from './parser.js';
import { parsers } from './parsers/index.js';

// node scripts/fuzz.mjs [--inputs 200000] [--seed S] [--only NAME] [--max-ms MS]
//
// Failing inputs are saved in reports/fuzz. After fixing the bug, move the input to tests/fuzz/corpus, which every test
// run replays. The inputs are divided evenly among the parsers. They run in a worker thread, which is terminated and
// restarted if an input hangs or exhausts its memory.

interface Job {
  /** Names of the parsers. */
  readonly names: readonly string[];
  readonly seed: number;
  /** The number of inputs per parser. */
  readonly inputs: number;
  /** The CPU time limit for one input. */
  readonly maxMs: number;
  /** The current parser index and input number, in shared memory so that a new worker can resume after a crash. */
  readonly cursor: Int32Array;
}

/** A message from the worker: a problem or, if `problem` is absent, the completion of one parser. */
interface Finding {
  readonly name: string;
  readonly number: number;
  readonly problem?: string;
  readonly us?: number;
}

/** An input that takes this long is considered a hang, even on a slow machine. */
const hangMs = 60_000;
/** The most problems to print per parser. If the worker dies after this many, the parser's other inputs are skipped. */
const maxShown = 5;
const maxHeapMebibytes = 512;
/** Memory growth above this, after all of a parser's inputs, is reported as a leak. */
const maxLeakMebibytes = 16;

if (isMainThread) process.exitCode = await main();
else await work(workerData as Job);

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      inputs: { type: 'string', default: '200000' },
      seed: { type: 'string', default: String(defaultSeed) },
      only: { type: 'string', default: '' },
      'max-ms': { type: 'string', default: '250' },
    },
  });
  const [total, seed, maxMs] = [Number(values.inputs), Number(values.seed), Number(values['max-ms'])];
  const names = parsers.map(({ name }) => name).filter((name) => name.includes(values.only));
  if (!(total > 0) || !(maxMs > 0) || !Number.isSafeInteger(seed) || names.length === 0) {
    console.error(
      `usage: fuzz [--inputs N] [--seed S] [--only NAME] [--max-ms MS]; NAME must be part of a parser name: ${parsers.map((each) => each.name).join(', ')}`,
    );
    return 2;
  }
  const inputs = Math.ceil(total / names.length);
  console.log(`seed ${seed}`);
  let problems = 0;
  const cursor = new Int32Array(new SharedArrayBuffer(8));
  const ends = new Map<string, number>();
  const report = ({ name, number, problem, us = 0 }: Finding): void => {
    if (problem === undefined) return console.log(`${name}: ${inputs} inputs, ${us.toFixed()} us each`);
    problems++;
    const shown = (ends.get(name) ?? 0) + 1;
    ends.set(name, shown);
    if (shown <= maxShown)
      console.log(`${name}: ${problem}${number < 0 ? '' : `\n  ${saveInput(name, seed, number, problem)}`}`);
  };
  while (cursor[0]! < names.length) {
    const end = await thread({ names, seed, inputs, maxMs, cursor }, report);
    if (end === undefined) break;
    const name = names[cursor[0]!]!;
    report({ name, number: cursor[1]!, problem: end });
    cursor[1]!++;
    if (ends.get(name)! >= maxShown) cursor.set([cursor[0]! + 1, 0]);
  }
  console.log(`${inputs * names.length} inputs for ${names.length} parsers, ${problems} problems`);
  return problems === 0 ? 0 : 1;
}

/** Saves an input in the corpus format and returns the file's path. */
function saveInput(name: string, seed: number, number: number, problem: string): string {
  const { bytes } = new Inputs(parserOf(name), seed).get(number);
  const path = join('reports/fuzz', `${name.replaceAll(' ', '-')}-${number}.txt`);
  writeFileSync(path, corpusText({ name, about: problem.split('\n')[0]!, bytes }));
  return path;
}

function parserOf(name: string): Parser {
  return parsers.find((each) => each.name === name) as Parser;
}

/** Runs a job in a worker. Resolves with undefined when it completes, or with the reason that the worker died. */
async function thread(job: Job, report: (finding: Finding) => void): Promise<string | undefined> {
  const resourceLimits = { maxOldGenerationSizeMb: maxHeapMebibytes, maxYoungGenerationSizeMb: 64 };
  const worker = new Worker(new URL(import.meta.url), { workerData: job, resourceLimits });
  let last = '';
  let end: string | undefined;
  const watch = setInterval(() => {
    const cursor = job.cursor.join(' ');
    if (last === cursor) {
      end = `hangs for ${hangMs} ms`;
      void worker.terminate();
    }
    last = cursor;
  }, hangMs);
  worker.on('message', report);
  worker.on('error', (error: Error) => {
    end ??= `crashes the worker: ${error.stack ?? error.message}`;
  });
  return new Promise((resolve) => {
    worker.on('exit', () => {
      clearInterval(watch);
      resolve(end);
    });
  });
}

async function work({ names, seed, inputs, maxMs, cursor }: Job): Promise<void> {
  const send = (finding: Finding): void => parentPort?.postMessage(finding, []);
  // The first stack trace loads the source map, whose 20 MiB would otherwise count as a parser's leak.
  void new Error('warm-up').stack;
  for (; cursor[0]! < names.length; cursor.set([cursor[0]! + 1, 0])) {
    const name = names[cursor[0]!]!;
    const parser = parserOf(name);
    const made = new Inputs(parser, seed);
    const startedAt = cpuMs();
    let usedBefore = 0;
    for (const from = cursor[1]!; cursor[1]! < inputs; cursor[1]!++) {
      const number = cursor[1]!;
      // Take the memory baseline after a warm-up, so that one-time allocations do not count as leaks.
      if (number === from + 500) usedBefore = await usedMebibytes();
      const problem = await examine(parser, made.get(number), maxMs);
      if (problem !== undefined) send({ name, number, problem });
    }
    const left = usedBefore === 0 ? 0 : (await usedMebibytes()) - usedBefore;
    if (left > maxLeakMebibytes) send({ name, number: -1, problem: `leaks ${left.toFixed()} MiB` });
    send({ name, number: inputs, us: ((cpuMs() - startedAt) * 1000) / inputs });
  }
}

/** Returns the memory in use after garbage collection. */
async function usedMebibytes(): Promise<number> {
  // Node.js frees buffers one event-loop iteration after collecting them.
  for (let i = 0; i < 2; i++) {
    globalThis.gc?.();
    await new Promise((resolve) => void setImmediate(resolve));
  }
  return usedBytes() / 2 ** 20;
}
