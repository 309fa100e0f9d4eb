import type { JSX } from 'preact';
import type { Playback } from './playground/show.js';
import type { UiWords } from './words/ui.en.js';

interface ControlsProps {
  readonly show: Playback;
  readonly isPlaying: boolean;
  readonly speed: number;
  /** Whether playback is blocked by an unanswered question. */
  readonly isWaiting: boolean;
  readonly words: UiWords;
  readonly onBack: () => void;
  readonly onNext: () => void;
  readonly onGo: (frame: number) => void;
  readonly onPlay: () => void;
  readonly onSpeed: (speed: number) => void;
}

/** The playback controls: back, next, play, a timeline slider and the speed. */
export function Controls(props: ControlsProps): JSX.Element {
  const { show, isPlaying, speed, isWaiting, words, onBack, onNext, onGo, onPlay, onSpeed } = props;
  const { frame, track } = show;
  const last = Math.max(track.scriptEnd ?? 0, frame);
  const isOver = track.hasEnded && frame === track.frames.length - 1;
  return (
    <footer>
      <button type="button" onClick={onBack} disabled={frame === 0}>
        ‹ {words.back}
      </button>
      <button type="button" class="main" onClick={onNext} disabled={isWaiting || isOver}>
        {words.next} ›
      </button>
      <button type="button" onClick={onPlay} disabled={isWaiting || isOver} aria-pressed={isPlaying}>
        {isPlaying ? words.pause : words.play}
      </button>
      <input
        type="range"
        min={0}
        max={last}
        value={frame}
        aria-label={words.position}
        aria-valuetext={words.of(frame, last)}
        onInput={(event) => onGo(Number(event.currentTarget.value))}
      />
      <output aria-hidden="true">
        {frame} / {last}
      </output>
      <select aria-label={words.speed} value={speed} onChange={(event) => onSpeed(Number(event.currentTarget.value))}>
        {words.speeds.map((name, place) => (
          <option key={name} value={place}>
            {name}
          </option>
        ))}
      </select>
    </footer>
  );
}
