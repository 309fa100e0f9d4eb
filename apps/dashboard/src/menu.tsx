import { scenarioPurpose } from '@raft/testkit/internal';
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { PageData } from './data.js';
import { groupsIn, customScript } from './playground/actions.js';
import { lessons } from './playground/lessons.js';
import type { PageState } from './playground/link.js';
import type { Words } from './words/language.js';

interface MenuProps {
  readonly scenarios: PageData['scenarios'];
  readonly words: Words;
  readonly onClose: () => void;
  readonly onChoose: (source: PageState['source']) => void;
}

/** The dialog for choosing a lesson, a custom cluster, a simulator seed or a scenario. */
export function Menu({ scenarios, words, onClose, onChoose }: MenuProps): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  const { ui } = words;
  return (
    <dialog
      ref={dialog}
      aria-label={ui.choose}
      onClose={onClose}
      onClick={(event) => event.target === dialog.current && onClose()}
    >
      <div class="menu">
        <button type="button" class="quiet close" onClick={onClose}>
          {ui.close}
        </button>
        <h2>{ui.lessons}</h2>
        <ol class="lessons">
          {lessons.map(({ id }) => (
            <li key={id}>
              <button type="button" onClick={() => onChoose({ type: 'lesson', name: id })}>
                {words.lessons[id].title}
              </button>
            </li>
          ))}
        </ol>
        <CustomCluster words={words} onChoose={onChoose} />
        <SeedForm words={words} onChoose={onChoose} />
        <h2>{ui.scenarios}</h2>
        <p class="hint">{ui.scenariosHint}</p>
        <ul class="scenarios">
          {Object.entries(scenarios).map(([name, script]) => (
            <li key={name}>
              <button type="button" onClick={() => onChoose({ type: 'scenario', name })}>
                <b>{name.replaceAll('-', ' ')}</b>
                <span>{words.scenarios[name] ?? scenarioPurpose(script).replaceAll('\n', ' ')}</span>
              </button>
            </li>
          ))}
        </ul>
      </div>
    </dialog>
  );
}

/** The form that starts a simulation. The seed defaults to a random number. */
function SeedForm({ words: { ui }, onChoose }: Pick<MenuProps, 'words' | 'onChoose'>): JSX.Element {
  const [seed, setSeed] = useState(() => Math.floor(Math.random() * 10_000));
  const [isWhole, setWhole] = useState(false);
  return (
    <div class="own">
      <h2>{ui.seeds}</h2>
      <p class="hint">{ui.seedHint}</p>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          onChoose({ type: 'seed', seed, nodes: undefined, isWhole });
        }}
      >
        <label>
          {ui.seed}{' '}
          <input
            type="number"
            min="0"
            max={2 ** 32 - 1}
            required
            value={seed}
            onInput={(event) => setSeed(event.currentTarget.valueAsNumber)}
          />
        </label>
        <label>
          <input type="checkbox" checked={isWhole} onChange={() => setWhole(!isWhole)} /> {ui.wholeNodes}
        </label>
        <button type="submit">{ui.playSeed}</button>
      </form>
    </div>
  );
}

function CustomCluster({ words: { ui }, onChoose }: Pick<MenuProps, 'words' | 'onChoose'>): JSX.Element {
  const [groups, setGroups] = useState('5');
  const [script, setScript] = useState('voters 1 2 3\nelect 1\npropose 1 x\nsettle\n');
  return (
    <div class="own">
      <h2>{ui.own}</h2>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          const sizes = groupsIn(groups);
          if (sizes !== undefined)
            onChoose({ type: 'script', text: customScript(sizes, 1 + Math.floor(Math.random() * 9999)) });
        }}
      >
        <label>
          {ui.nodes}{' '}
          <input
            required
            autocomplete="off"
            value={groups}
            aria-describedby="groups"
            onInput={({ currentTarget: input }) => {
              setGroups(input.value);
              input.setCustomValidity(groupsIn(input.value) === undefined ? ui.groupsHint : '');
            }}
          />
        </label>
        <button type="submit">{ui.newCluster}</button>
        <p class="hint" id="groups">
          {ui.groupsHint}
        </p>
      </form>
      <details>
        <summary>{ui.script}</summary>
        <textarea
          aria-label={ui.script}
          rows={8}
          spellcheck={false}
          value={script}
          onInput={(event) => setScript(event.currentTarget.value)}
        />
        <button type="button" onClick={() => onChoose({ type: 'script', text: script })}>
          {ui.playScript}
        </button>
      </details>
    </div>
  );
}
