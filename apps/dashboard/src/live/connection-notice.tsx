import type { JSX } from 'preact';
import type { Feed } from './feed.js';
import type { LiveWords } from './words.en.js';

interface Props {
  readonly feed: Feed;
  readonly words: LiveWords;
}

const focus = (input: HTMLInputElement | null): void => input?.focus();

/** Shows the connection state while disconnected, and prompts for a token if the server requires one. */
export function ConnectionNotice({ feed, words }: Props): JSX.Element | null {
  if (feed.state === 'lost')
    return <p class="notice">{feed.error === undefined ? words.lost : words.refused(feed.error)}</p>;
  if (feed.state !== 'needsToken') return feed.state === 'open' ? null : <p class="notice">{words.connecting}</p>;
  return (
    <form
      class="notice"
      onSubmit={(event) => {
        event.preventDefault();
        const token = event.currentTarget.querySelector('input')?.value ?? '';
        event.currentTarget.reset();
        // Only spaces are a malformed token, and not a request without one.
        feed.signIn(token.trim() || token);
      }}
    >
      <p>{words.token}</p>
      <input
        ref={focus}
        type="password"
        name="token"
        required
        autocomplete="current-password"
        aria-label={words.tokenLabel}
        aria-invalid={feed.problem !== undefined}
      />
      <button type="submit">{words.tokenSend}</button>
      {feed.problem !== undefined && <p role="alert">{words[feed.problem]}</p>}
    </form>
  );
}
