import type { ClusterView } from '@raft/testkit';
import type { JSX } from 'preact';
import { configurationOf } from './picture/layout.js';
import { describeMessage } from './picture/messages.js';
import type { Selection } from './picture/selection.js';
import { actionsFor } from './playground/actions.js';
import type { UiWords } from './words/ui.en.js';

interface ToolboxProps {
  readonly view: ClusterView;
  readonly selected: Selection | undefined;
  /** The error from the last action, or an empty string. */
  readonly problem: string;
  readonly words: UiWords;
  /** Whether the view includes timers, which are needed to predict what a node does next. */
  readonly knowsTimers: boolean;
  /** Undefined if playback is read-only. */
  readonly onAct: ((line: string) => void) | undefined;
}

/** Shows the actions available for the selection and, for a node, what it will do next. */
export function Toolbox({ view, selected, problem, words, knowsTimers, onAct }: ToolboxProps): JSX.Element {
  const actions = onAct === undefined ? [] : actionsFor(view, selected);
  const hint = onAct === undefined ? words.seedDecides : words.hint;
  const name = nameOf(selected, view, words);
  const next = knowsTimers && selected?.type === 'node' ? nextOf(selected.id, view, words) : '';
  return (
    <div class="toolbox" role="group" aria-label={name ?? hint}>
      <span class={name === undefined ? 'hint' : 'name'}>{name ?? hint}</span>
      {actions.map((action) => (
        <button type="button" key={action.name} onClick={() => onAct?.(action.line)}>
          {words.actions[action.name]}
        </button>
      ))}
      {next !== '' && <p class="next hint">{next}</p>}
      {problem !== '' && <p role="alert">{problem}</p>}
    </div>
  );
}

function nameOf(selected: Selection | undefined, view: ClusterView, words: UiWords): string | undefined {
  if (selected === undefined) return undefined;
  if (selected.type === 'node') return words.node(selected.id);
  if (selected.type === 'link') return words.link(selected.a, selected.b);
  const message = [...view.messages, ...view.parked].find(({ id }) => id === selected.id);
  return message && describeMessage(message, words);
}

/** Describes what a node will do next: the oldest message addressed to it, and what happens when its timer fires. */
function nextOf(id: string, { nodes, messages, now }: ClusterView, words: UiWords): string {
  const node = nodes.find((one) => one.id === id);
  if (node === undefined) return '';
  if (node.state !== 'up') return words.soon[node.state];
  const message = messages.find((one) => one.message.to === id);
  const ms = Math.max(0, Math.ceil((node.deadline ?? 0) - now));
  const role = node.role === 'preCandidate' ? 'candidate' : node.role;
  const isVoter = configurationOf(nodes).voters.includes(id);
  const alone = node.deadline === undefined || !isVoter ? words.soon.waits : words.soon[role](ms);
  return `${message === undefined ? '' : words.soon.message(describeMessage(message, words))} ${alone}`.trim();
}
