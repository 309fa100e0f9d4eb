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
  /** Why the last attempt has failed. */
  readonly problem: string;
  readonly words: UiWords;
  /** Without them, what a node does next is unknown. */
  readonly knowsTimers: boolean;
  /** Undefined where the reader can only watch. */
  readonly onAct: ((line: string) => void) | undefined;
}

/** What can be done with the part of the cluster that is selected, and what a node does next. */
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

/** What this node does next: about the oldest message for it, and by itself if no other comes. */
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
