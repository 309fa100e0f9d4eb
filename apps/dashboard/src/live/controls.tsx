import type { JSX } from 'preact';
import type { UiWords } from '../words/ui.en.js';
import { nameOf } from './names.js';
import { membershipOf } from './report.js';
import { routeUrl } from './feed.js';
import type { LiveReport } from './report.js';
import type { LiveWords } from './words.en.js';

interface ControlsProps {
  readonly report: LiveReport;
  readonly selected: string | undefined;
  readonly ui: UiWords;
  readonly words: LiveWords;
}

function actionsFor(id: string, { local }: LiveReport): readonly (keyof LiveWords['actions'])[] {
  if (local === undefined) return [];
  const link = local.isolated.includes(id) ? 'reconnect' : 'isolate';
  const actions = { running: ['kill', 'pause', link], paused: ['kill', 'resume'], ended: ['start'] } as const;
  return actions[local.processes[id] ?? 'running'];
}

/** Shows details of the selected node. Under `raft-cluster`, it also offers fault injection and a write load. */
export function Controls({ report, selected, ui, words }: ControlsProps): JSX.Element {
  const { nodes, local } = report;
  const status = nodes.find(({ id }) => id === selected)?.status;
  const address = membershipOf(report)?.addresses[selected ?? ''];
  return (
    <div
      class="toolbox"
      role="group"
      aria-label={selected === undefined ? words.hint : ui.node(nameOf(selected, report))}
    >
      {selected === undefined ? (
        <span class="hint">{local === undefined ? words.hint : words.localHint}</span>
      ) : (
        <>
          <span class="name">{ui.node(nameOf(selected, report))}</span>
          {address !== undefined && <span class="hint">{words.details(address, words.ms(status?.writeMs ?? 0))}</span>}
          {actionsFor(selected, report).map((action, place) => (
            // Key by index, so that a button keeps keyboard focus when it toggles, such as from Pause to Resume.
            <button type="button" key={place} onClick={() => post(`node?id=${selected}&action=${action}`)}>
              {words.actions[action]}
            </button>
          ))}
        </>
      )}
      {local !== undefined && (
        <label class="load">
          {words.load}{' '}
          <select value={local.load} onChange={(event) => post(`load?writes=${event.currentTarget.value}`)}>
            {Object.entries(words.loads).map(([writes, name]) => (
              <option key={writes} value={writes}>
                {name}
              </option>
            ))}
          </select>
        </label>
      )}
    </div>
  );
}

/** Ignores failures: the next report shows the result, and the page already indicates an unreachable server. */
function post(route: string): void {
  fetch(routeUrl(route), { method: 'POST' }).catch(() => undefined);
}
