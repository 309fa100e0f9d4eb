import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { corpusText } from './corpus.js';
import { cpuMs, examine, Inputs, usedBytes } from './examine.js';
import type { Parser } from './parser.js';
import { parsers } from './parsers/index.js';

// node scripts/fuzz.mjs [--inputs 200000] [--seed S] [--only NAME]
//
// What is found is kept in reports/fuzz; what was mended moves to tests/fuzz/corpus, which every test run replays.
// Each parser gets its share of the inputs, in a thread that is ended when an input hangs or takes all memory.

interface Job {
  /** Names of the parsers. */
  readonly names: readonly string[];
  readonly seed: number;
  /** Inputs for each parser. */
  readonly inputs: number;
  /** The present parser and the number of its input: where the thread begins, and where it ended. */
  readonly place: Int32Array;
}

/** A problem, or without one the end of a parser's share. */
interface Finding {
  readonly name: string;
  readonly number: number;
  readonly problem?: string;
  readonly us?: number;
}

/** An input that takes so long is a hang, on any machine. */
const hangMs = 20_000;
/** Problems of one parser that are shown. After as many ends of the thread, its other inputs are left out. */
const maxShown = 5;
const maxHeapMebibytes = 512;
/** Memory that may be left when all inputs of a parser are done. */
const maxLeftMebibytes = 16;

if (isMainThread) process.exitCode = await main();
else await work(workerData as Job);

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      inputs: { type: 'string', default: '200000' },
      seed: { type: 'string', default: String(Date.now() % 1_000_000) },
      only: { type: 'string', default: '' },
    },
  });
  const [total, seed] = [Number(values.inputs), Number(values.seed)];
  const names = parsers.map(({ name }) => name).filter((name) => name.includes(values.only));
  if (!(total > 0) || !Number.isSafeInteger(seed) || names.length === 0) {
    console.error(
      `give --inputs N, --seed S, and --only with a part of a name: ${parsers.map((each) => each.name).join(', ')}`,
    );
    return 2;
  }
  const inputs = Math.ceil(total / names.length);
  console.log(`seed ${seed}`);
  let problems = 0;
  const place = new Int32Array(new SharedArrayBuffer(8));
  const ends = new Map<string, number>();
  const report = ({ name, number, problem, us = 0 }: Finding): void => {
    if (problem === undefined) return console.log(`${name}: ${inputs} inputs, ${us.toFixed()} us each`);
    problems++;
    const shown = (ends.get(name) ?? 0) + 1;
    ends.set(name, shown);
    if (shown <= maxShown)
      console.log(`${name}: ${problem}${number < 0 ? '' : `\n  ${keep(name, seed, number, problem)}`}`);
  };
  while (place[0]! < names.length) {
    const end = await thread({ names, seed, inputs, place }, report);
    if (end === undefined) break;
    const name = names[place[0]!]!;
    report({ name, number: place[1]!, problem: end });
    place[1]!++;
    if (ends.get(name)! >= maxShown) place.set([place[0]! + 1, 0]);
  }
  console.log(`${inputs * names.length} inputs for ${names.length} parsers, ${problems} problems`);
  return problems === 0 ? 0 : 1;
}

/** Writes an input to a file as the corpus has it, and returns its path. */
function keep(name: string, seed: number, number: number, problem: string): string {
  const { bytes } = new Inputs(parserOf(name), seed).get(number);
  const path = join('reports/fuzz', `${name.replaceAll(' ', '-')}-${number}.txt`);
  writeFileSync(path, corpusText({ name, about: problem.split('\n')[0]!, bytes }));
  return path;
}

function parserOf(name: string): Parser {
  return parsers.find((each) => each.name === name) as Parser;
}

/** Resolves with undefined when the job is done, or with the reason why its thread ended at an input. */
async function thread(job: Job, report: (finding: Finding) => void): Promise<string | undefined> {
  const resourceLimits = { maxOldGenerationSizeMb: maxHeapMebibytes, maxYoungGenerationSizeMb: 64 };
  const worker = new Worker(new URL(import.meta.url), { workerData: job, resourceLimits });
  let last = '';
  let end: string | undefined;
  const watch = setInterval(() => {
    const place = job.place.join(' ');
    if (last === place) {
      end = `hangs for ${hangMs} ms`;
      void worker.terminate();
    }
    last = place;
  }, hangMs);
  worker.on('message', report);
  worker.on('error', (error) => {
    end ??= `ends the thread: ${error.stack ?? error.message}`;
  });
  return new Promise((resolve) => {
    worker.on('exit', () => {
      clearInterval(watch);
      resolve(end);
    });
  });
}

async function work({ names, seed, inputs, place }: Job): Promise<void> {
  const send = (finding: Finding): void => parentPort?.postMessage(finding, []);
  for (; place[0]! < names.length; place.set([place[0]! + 1, 0])) {
    const name = names[place[0]!]!;
    const parser = parserOf(name);
    const made = new Inputs(parser, seed);
    const startedAt = cpuMs();
    let usedBefore = 0;
    for (const from = place[1]!; place[1]! < inputs; place[1]!++) {
      const number = place[1]!;
      // By now whatever is made once is there.
      if (number === from + 500) usedBefore = await usedMebibytes();
      const problem = await examine(parser, made.get(number));
      if (problem !== undefined) send({ name, number, problem });
    }
    const left = usedBefore === 0 ? 0 : (await usedMebibytes()) - usedBefore;
    if (left > maxLeftMebibytes) send({ name, number: -1, problem: `leaves ${left.toFixed()} MiB in use` });
    send({ name, number: inputs, us: ((cpuMs() - startedAt) * 1000) / inputs });
  }
}

/** Memory in use after a collection of garbage. */
async function usedMebibytes(): Promise<number> {
  // Node.js frees buffers a turn after the collection.
  for (let i = 0; i < 2; i++) {
    globalThis.gc?.();
    await new Promise((resolve) => void setImmediate(resolve));
  }
  return usedBytes() / 2 ** 20;
}
