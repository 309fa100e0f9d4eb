// Takes screenshots as SVG, by converting Chromium's layout of a page.
import { existsSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium } from 'playwright-core';

const places = (process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, 'chromium'));
const executablePath = places.find((path) => existsSync(path));
if (executablePath === undefined) {
  console.error('chromium was not found on the PATH; install it and try again');
  process.exit(2);
}

const args = ['background-networking', 'component-update', 'sync', 'gpu', 'quic'].map((name) => `--disable-${name}`);

/**
 * Writes `file` in docs/images once the selector `ready` matches. The picture ends above the selector `end`.
 * @param {{ url: string, file: string, width: number, ready: string, end: string }} options
 */
export async function writePicture({ url, file, width, ready, end }) {
  const browser = await chromium.launch({ executablePath, args });
  try {
    const page = await browser.newPage({ viewport: { width, height: 900 }, reducedMotion: 'reduce', locale: 'en' });
    await page.goto(url);
    // Almost every system has one of these fonts, and they all have the same metrics.
    await page.addStyleTag({ content: ":root { font-family: Helvetica, Arial, 'Liberation Sans', sans-serif }" });
    await page.locator(ready).first().waitFor({ timeout: 90_000 });
    writeFileSync(new URL(`../../../docs/images/${file}`, import.meta.url), await page.evaluate(trace, end));
  } finally {
    await browser.close();
  }
}

/** Converts the page to SVG. Runs in the browser. */
function trace(end) {
  const escape = (text) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', "'");
  const show = (value) => (typeof value === 'number' ? Number(value.toFixed(1)) : escape(value));
  const tag = (name, attributes, content = '') => {
    const written = Object.entries(attributes).map(([key, value]) => ` ${key}="${show(value)}"`);
    return `<${name}${written.join('')}>${content}</${name}>\n`;
  };
  const pick = (style, names) => Object.fromEntries(names.map((name) => [name, style.getPropertyValue(name)]));
  const font = ['font-family', 'font-size', 'font-weight', 'font-style'];
  const paint = ['fill', 'stroke', 'stroke-width', 'stroke-dasharray', 'stroke-linejoin'];
  const hatches = new Map();

  function hatch(stroke) {
    const id = `hatch-${stroke.match(/\d+/g).join('-')}`;
    const tile = { id, width: 6, height: 6, patternUnits: 'userSpaceOnUse', patternTransform: 'rotate(45)' };
    hatches.set(id, tag('pattern', tile, tag('path', { d: 'M3 0v6', stroke, 'stroke-width': 2, opacity: '0.28' })));
    return `url(#${id})`;
  }

  function box({ x, y, width, height }, style) {
    const [top, left, rx] = [style.borderTopWidth, style.borderLeftWidth, style.borderRadius].map(parseFloat);
    const fill = style.backgroundImage === 'none' ? style.backgroundColor : hatch(style.borderTopColor);
    const rect = (more) => tag('rect', { x, y, width, height, rx, fill, ...more });
    const applied = style.boxShadow.includes('inset')
      ? rect({ y: y + height - 4, height: 4, rx: 0, fill: style.color, opacity: '0.45' })
      : '';
    if (top > 0 && left > 0) return rect({ stroke: style.borderTopColor }) + applied;
    if (top > 0) return rect({ height: top, fill: style.borderTopColor });
    if (parseFloat(style.borderBottomWidth) > 0)
      return rect({ y: y + height - 1, height: 1, fill: style.borderBottomColor });
    if (left > 0) return rect({}) + rect({ width: left, fill: style.borderLeftColor });
    return fill === 'rgba(0, 0, 0, 0)' ? '' : rect({});
  }

  /** SVG does not wrap text, so each line becomes a separate `text` element. */
  function lines(node) {
    const style = getComputedStyle(node.parentElement);
    const words = [...node.data.matchAll(/\S+/g)].map(({ 0: word, index }) => {
      const range = new Range();
      range.setStart(node, index);
      range.setEnd(node, index + word.length);
      return { word, place: range.getClientRects()[0] };
    });
    return [...Map.groupBy(words, ({ place }) => place.y).values()]
      .map((line) => {
        const { x, y, height } = line[0].place;
        const text = escape(line.map(({ word }) => word).join(' '));
        return tag('text', { x, y: y + 0.8 * height, fill: style.color, ...pick(style, font) }, text);
      })
      .join('');
  }

  function shape(element, style) {
    const isText = element.localName === 'text';
    const { a, b, c, d, e, f } = element.getScreenCTM();
    const own = [...element.attributes].filter(({ name }) => !/^(class|aria-)/.test(name));
    const attributes = {
      ...Object.fromEntries(own.map(({ name, value }) => [name, value])),
      ...pick(style, isText ? [...paint, ...font, 'text-anchor', 'paint-order'] : paint),
      transform: `matrix(${[a, b, c, d, e, f].map((each) => Number(each.toFixed(2))).join(' ')})`,
    };
    return tag(element.localName, attributes, escape(element.textContent.trim()));
  }

  function draw(node) {
    if (node instanceof Text) return lines(node);
    if (!node.checkVisibility({ opacityProperty: true }) || node.matches(`${end}, ${end} ~ *, .touch, .reach`))
      return '';
    const style = getComputedStyle(node);
    const drawn = node.matches('svg :not(g)')
      ? shape(node, style)
      : box(node.getBoundingClientRect(), style) + [...node.childNodes].map(draw).join('');
    return style.opacity === '1' ? drawn : tag('g', { opacity: style.opacity }, drawn);
  }

  const content = draw(document.querySelector('.app'));
  const { width } = document.querySelector('.app').getBoundingClientRect();
  const { top: height } = document.querySelector(end).getBoundingClientRect();
  const paper = tag('rect', {
    width,
    height,
    rx: 12,
    fill: getComputedStyle(document.documentElement).backgroundColor,
  });
  const parts = [tag('title', {}, escape(document.title)), ...hatches.values(), paper, content];
  return tag('svg', { xmlns: 'http://www.w3.org/2000/svg', viewBox: `0 0 ${width} ${show(height)}` }, parts.join(''));
}
