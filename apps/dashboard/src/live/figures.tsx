import type { JSX } from 'preact';
import type { Sample } from './history.js';
import type { LiveWords } from './words.en.js';

/** Shows throughput, latency, follower lag and heap size, each with a sparkline of up to ten minutes. */
export function Figures({
  history,
  words,
}: {
  readonly history: readonly Sample[];
  readonly words: LiveWords;
}): JSX.Element {
  const limitBytes = history.at(-1)?.heap?.limitBytes;
  return (
    <section class="figures">
      <Figure
        name={words.writes}
        history={history}
        words={words}
        read={({ writes }) => writes}
        show={(n) => words.count(Math.round(n))}
      />
      <Figure name={words.p99} history={history} words={words} read={({ p99 }) => p99} show={words.ms} />
      <Figure name={words.lag} history={history} words={words} read={({ lag }) => lag} show={words.count} />
      {limitBytes !== undefined && (
        <Figure
          name={words.heapOf(words.bytes(limitBytes))}
          history={history}
          words={words}
          read={({ heap }) => heap?.liveBytes}
          show={words.bytes}
          top={limitBytes}
        />
      )}
    </section>
  );
}

interface FigureProps {
  readonly name: string;
  readonly history: readonly Sample[];
  readonly words: LiveWords;
  readonly read: (sample: Sample) => number | undefined;
  readonly show: (value: number) => string;
  /** The value at the top of the sparkline. Default: the peak. */
  readonly top?: number;
}

const [width, height] = [300, 40];

function Figure({ name, history, words, read, show, top }: FigureProps): JSX.Element {
  const last = history.at(-1);
  const value = last && read(last);
  const most = Math.max(...history.map((sample) => read(sample) ?? 0), 0);
  const end = last?.at ?? 0;
  // The time axis starts at one minute and grows a minute at a time, up to ten.
  const minutes = Math.ceil(Math.max(1, end - (history[0]?.at ?? 0)) / 60_000);
  const runs: string[][] = [[]];
  for (const sample of history) {
    const each = read(sample);
    const x = width * (1 - (end - sample.at) / (minutes * 60_000));
    if (each === undefined) runs.push([]);
    else runs.at(-1)?.push(`${x.toFixed(1)} ${(height - 1 - (height - 4) * (each / (top ?? (most || 1)))).toFixed(1)}`);
  }
  return (
    <div class="figure">
      <p>
        <b>{value === undefined ? words.unknown : show(value)}</b> {name}
      </p>
      <svg
        viewBox={`0 0 ${width} ${height}`}
        preserveAspectRatio="none"
        role="img"
        aria-label={words.minutes(minutes, show(most))}
      >
        {runs.map((points) => (
          <polyline points={points.join(' ')} />
        ))}
      </svg>
    </div>
  );
}
