import type { JSX } from 'preact';
import { verdictOf } from './playground/show.js';
import type { Playback } from './playground/show.js';
import type { Words } from './words/language.js';

interface LessonCardProps {
  readonly show: Playback;
  /** The index of the pending question, if any. */
  readonly question: number | undefined;
  readonly words: Words;
  readonly onAnswer: (answer: number) => void;
  readonly onNext: () => void;
}

/** Shows the current part of a lesson: the introduction, a question, its answer, or the closing experiment. */
export function LessonCard({ show, question, words, onAnswer, onNext }: LessonCardProps): JSX.Element | null {
  const { lesson, frame, questions, answers, track } = show;
  const { ui } = words;
  if (lesson === undefined) return null;
  const text = words.lessons[lesson.id];
  const asked = question === undefined ? undefined : text.questions[question];
  if (asked !== undefined)
    return (
      <section class="lesson asks" aria-live="polite">
        {frame === 0 && <p>{text.intro}</p>}
        <h2>{ui.yourTurn}</h2>
        <p>{asked.ask}</p>
        <div class="answers">
          {asked.answers.map((answer, place) => (
            <button type="button" key={answer} onClick={() => onAnswer(place)}>
              {answer}
            </button>
          ))}
        </div>
      </section>
    );
  const latest = questions.findLastIndex((at, place) => at === frame && place < answers.length);
  const answered = text.questions[latest];
  if (answered !== undefined) {
    const verdict = verdictOf(show, latest);
    return (
      <section class="lesson" aria-live="polite">
        <h2>{verdict === 'skipped' ? answered.ask : ui[verdict]}</h2>
        <p>{answered.because}</p>
      </section>
    );
  }
  const isOver = track.interventions.length > 0 || frame >= (track.scriptEnd ?? Number.POSITIVE_INFINITY);
  if (isOver)
    return (
      <section class="lesson" aria-live="polite">
        <h2>{ui.breakIt}</h2>
        <p>{text.experiment}</p>
        <div class="answers">
          <button type="button" onClick={onNext}>
            {ui.nextLesson} ›
          </button>
        </div>
      </section>
    );
  return frame === 0 ? (
    <section class="lesson">
      <h2>{text.title}</h2>
      <p>{text.intro}</p>
    </section>
  ) : null;
}
