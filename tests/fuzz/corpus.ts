/** A regression input, stored as a text file with the parser's name, a one-line description, and the bytes in hex. */
export interface CorpusInput {
  readonly name: string;
  readonly about: string;
  readonly bytes: Uint8Array;
}

export function corpusText({ name, about, bytes }: CorpusInput): string {
  const hex =
    Buffer.from(bytes)
      .toString('hex')
      .match(/.{1,100}/g) ?? [];
  return `${[name, about, ...hex].join('\n')}\n`;
}

export function parseCorpusText(text: string): CorpusInput {
  const [name = '', about = '', ...hex] = text.trimEnd().split('\n');
  return { name, about, bytes: new Uint8Array(Buffer.from(hex.join(''), 'hex')) };
}
