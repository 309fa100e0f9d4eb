import { describeServer } from './describe.js';
import { clockStep } from './events.js';
import type { Model, State, Step } from './model.js';
import { checkRecovery } from './recovery.js';

// A trace has one step per line, and comments after `#`. The consequences of an event are indented below it.

function describeStep({ event, fault, target, unreachable = 0 }: Step): string {
  if (event === clockStep) return event.label;
  const ids = Array.from({ length: 32 - Math.clz32(unreachable) }, (_, bit) => bit + 1).filter(
    (id) => unreachable & (1 << (id - 1)),
  );
  const partition = ids.length > 0 ? `, cut off from ${ids.join(' and ')}` : '';
  return `${fault === undefined ? '' : `${fault}: `}node ${target + 1} ${event.label}${partition}`;
}

/** The steps from a state, by their lines in a trace. Different messages can have the same description. */
function choicesAt(model: Model, state: State): Map<string, Step> {
  const choices = new Map<string, Step>();
  // The model's own order depends on what it has explored before.
  const contentOf = ({ pending }: Step): string => JSON.stringify(pending?.operation ?? '');
  for (const step of new Set(model.stepsFrom(state).toSorted((a, b) => contentOf(a).localeCompare(contentOf(b))))) {
    let line = describeStep(step);
    while (choices.has(line)) line += '*';
    choices.set(line, step);
  }
  return choices;
}

/** Returns the trace of a run whose last step violates a property. */
export function traceOf(model: Model, steps: readonly Step[]): string[] {
  let state = model.initial;
  const lines = state.servers.map(({ server }) => `# ${describeServer(server)}`);
  for (const [position, step] of steps.entries()) {
    const [line] = [...choicesAt(model, state)].find(([, choice]) => choice === step)!;
    lines.push(state.queue.length > 0 ? `  ${line}` : line);
    if (position === steps.length - 1) break;
    const before = describeServer(state.servers[step.target]!.server);
    state = model.apply(state, step)!;
    const after = describeServer(state.servers[step.target]!.server);
    if (after !== before) lines.push(`      # ${after}`);
  }
  return lines;
}

/** Runs a trace and then checks recovery. Throws a `Violation`, or a `RangeError` at a step that is not possible. */
export function replay(model: Model, trace: string, print: (line: string) => void): void {
  let state = model.initial;
  for (const [position, text] of trace.split('\n').entries()) {
    const line = text.replace(/#.*/, '').trim();
    if (line === '') continue;
    const choices = choicesAt(model, state);
    const step = choices.get(line);
    print(line);
    const next = step && model.apply(state, step);
    if (step === undefined || next === undefined) {
      const hint = step
        ? 'the node or the bounds do not allow it'
        : `expected one of:\n  ${[...choices.keys()].join('\n  ')}`;
      throw new RangeError(`cannot replay line ${position + 1}: ${hint}`);
    }
    if (next.servers !== state.servers) print(`      # ${describeServer(next.servers[step.target]!.server)}`);
    state = next;
  }
  if (state === model.initial) throw new RangeError('cannot replay: the file has no steps');
  checkRecovery(state.servers.map(({ server }) => server));
}
