import { render } from 'preact';
import { App } from './app.js';
import { readData } from './data.js';
import { Live } from './live/live.js';

const page = document.querySelector('#page');
/** A server sets `data-live` on the root element when it serves the page. */
const isServed = document.documentElement.dataset['live'] !== undefined;

function show(): void {
  if (page === null) return;
  if (isServed && location.hash === '') render(<Live />, page);
  else render(<App data={readData()} isServed={isServed} />, page);
}

addEventListener('hashchange', show);
show();
