import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { boundNames } from './bounds.js';
import type { Bounds } from './bounds.js';
import { bugs } from './bugs.js';
import type { Bug } from './bugs.js';
import { loadCore } from './core.js';
import { describeBounds } from './describe.js';
import { Model } from './model.js';
import { Properties, Violation } from './properties.js';
import { scenarios } from './scenarios.js';
import type { Scenario } from './scenarios.js';
import { search } from './search.js';
import type { Result } from './search.js';
import { replay, traceOf } from './trace.js';

const usage = `Usage: pnpm explore [SCENARIO ...] [OPTION ...]

Searches all states of the Raft core within each scenario's bounds, and checks that the scenario finds its planted bug.

  --deep          use the larger bounds of pnpm test:long
  --bound NAME=N  override a bound; may be repeated
  --bug           search only the core with the planted bug, and print the violation
  --replay FILE   run the steps of a violation again
  --max-states N  cut a search short after N states (default 40000000)

Scenarios: ${Object.keys(scenarios).join(', ')}
Bounds: ${boundNames.join(', ')}`;

const options = {
  deep: { type: 'boolean' },
  bound: { type: 'string', multiple: true },
  bug: { type: 'boolean' },
  replay: { type: 'string' },
  'max-states': { type: 'string', default: '40000000' },
  help: { type: 'boolean' },
} as const;

type Flags = ReturnType<typeof parseArgs<{ options: typeof options }>>['values'];

function parseBound(text: string): Bounds {
  const [, name = '', count] = /^(\w+)=(\d|(?<=delays=|losses=)Infinity)$/.exec(text) ?? [];
  if (boundNames.some((known) => known === name)) return { [name]: Number(count) };
  throw new RangeError(
    `invalid bound "${text}": must be a name from --help with a count of 0-9, or Infinity for losses and delays`,
  );
}

function scenarioOf(name: string, { bound = [], deep }: Flags): Scenario {
  if (!Object.hasOwn(scenarios, name)) throw new RangeError(`unknown scenario "${name}"; see --help`);
  const scenario = scenarios[name]!;
  const bounds = Object.assign({ ...scenario.bounds }, deep && scenario.deep, ...bound.map(parseBound)) as Bounds;
  if (bounds.changes && !scenario.changes) throw new RangeError(`scenario "${name}" defines no membership changes`);
  return { ...scenario, bounds: Object.fromEntries(Object.entries(bounds).filter(([, count]) => count > 0)) };
}

const RealCore = await loadCore();

async function modelOf(scenario: Scenario, bug: Bug | undefined): Promise<Model> {
  // A revert breaks Raft's guarantees. A node may then stop, but must keep the entries that it has committed.
  const only = bug?.violates ?? (scenario.bounds.reverts === undefined ? undefined : 'committed entries stay');
  return new Model({ Core: bug ? await loadCore(bug) : RealCore, scenario }, new Properties(only));
}

function summarize(result: Result): string {
  const states = `${result.states.toLocaleString('en-US')} states`;
  if (result.outcome === 'complete') return `no violation in all ${states}, ${result.recoveries} sampled for recovery`;
  if (result.outcome === 'cut short') return `CUT SHORT after ${states}: ${result.reason}`;
  return `violates ${result.violation.property} after ${states}`;
}

/** Returns whether the search was complete and found no violation. */
async function checkCore(name: string, scenario: Scenario, flags: Flags): Promise<boolean> {
  const model = await modelOf(scenario, flags.bug ? bugs[scenario.bug] : undefined);
  const result = search(model, Number(flags['max-states']));
  console.log(`  ${flags.bug ? `planted bug "${scenario.bug}"` : 'core'}: ${summarize(result)}`);
  if (result.outcome !== 'violation') return result.outcome === 'complete';
  const trace = traceOf(model, result.steps).join('\n');
  const file = `reports/explore/${name}.txt`;
  mkdirSync('reports/explore', { recursive: true });
  writeFileSync(file, `${trace}\n`);
  const bounds = (flags.bound ?? []).map((bound) => `--bound ${bound}`);
  const words = [name, flags.deep && '--deep', ...bounds, flags.bug && '--bug', '--replay', file].filter(Boolean);
  console.log(`\n${trace}\n\nVIOLATION of ${result.violation.message}\nTo replay: pnpm explore ${words.join(' ')}\n`);
  return false;
}

/** A bound that is too tight would pass silently, so each scenario must show that it can fail. */
async function findsBug(scenario: Scenario, flags: Flags): Promise<boolean> {
  const result = search(await modelOf(scenario, bugs[scenario.bug]), Number(flags['max-states']));
  console.log(`  planted bug "${scenario.bug}": ${result.outcome === 'complete' ? 'NOT FOUND' : summarize(result)}`);
  return result.outcome === 'violation';
}

async function main(): Promise<number> {
  const { positionals, values: flags } = parseArgs({ options, allowPositionals: true });
  if (flags.help) {
    console.log(usage);
    return 0;
  }
  if (!/^[1-9]\d*$/.test(flags['max-states'])) throw new RangeError('--max-states must be a positive integer');
  const names = positionals.length > 0 ? positionals : Object.keys(scenarios);
  const selected = names.map((name) => [name, scenarioOf(name, flags)] as const);
  if (flags.replay !== undefined) {
    if (selected.length !== 1) throw new RangeError('--replay requires exactly one scenario');
    const [, scenario] = selected[0]!;
    const model = await modelOf(scenario, flags.bug ? bugs[scenario.bug] : undefined);
    replay(model, readFileSync(flags.replay, 'utf8'), console.log);
    console.log('no violation');
    return 0;
  }
  let failed = 0;
  for (const [name, scenario] of selected) {
    const cpuBefore = process.cpuUsage();
    console.log(`${name}: ${describeBounds(scenario)}`);
    const passes = (await checkCore(name, scenario, flags)) && !flags.bug && (await findsBug(scenario, flags));
    if (!passes) failed++;
    const { system, user } = process.cpuUsage(cpuBefore);
    console.log(`  ${passes ? 'passed' : 'FAILED'} in ${((user + system) / 1e6).toFixed(1)} s of CPU time`);
  }
  const peakMb = Math.round(process.resourceUsage().maxRSS / 1024);
  console.log(`${selected.length - failed} passed, ${failed} failed; peak memory ${peakMb} MiB`);
  return failed > 0 ? 1 : 0;
}

try {
  process.exitCode = await main();
} catch (error) {
  // Errors with a code come from the argument parser or the file system.
  if (error instanceof Violation) console.log(`VIOLATION of ${error.message}`);
  else if (error instanceof RangeError || (error instanceof Error && 'code' in error)) console.error(error.message);
  else throw error;
  process.exitCode = error instanceof Violation ? 1 : 2;
}
