import { escapeControls } from '@raft/core/internal';

/** Text that is safe to insert into a page. Only {@link html} creates it. */
class Markup {
  readonly source: string;

  constructor(source: string) {
    this.source = source;
  }
}
export type { Markup };

type Content = Markup | string | number | false | undefined | readonly Content[];

/** A template tag that escapes every value, except for the results of other templates. `false` and `undefined` add nothing. */
export function html(parts: TemplateStringsArray, ...values: readonly Content[]): Markup {
  return new Markup(parts.map((part, at) => part + render(values[at])).join(''));
}

function render(content: Content): string {
  if (content === undefined || content === false) return '';
  if (content instanceof Markup) return content.source;
  if (typeof content === 'object') return content.map(render).join('');
  return escapeControls(String(content), '\n').replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}
