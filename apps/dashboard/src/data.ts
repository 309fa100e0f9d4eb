/** Data that the build embeds in the page. */
export interface PageData {
  /** The scenario scripts of `packages/testkit/scenarios` by name. */
  readonly scenarios: Readonly<Record<string, string>>;
  /** The source code of the Raft core's functions, by name. */
  readonly rules: Readonly<Record<string, { readonly file: string; readonly text: string }>>;
}

export function readData(): PageData {
  return JSON.parse(document.querySelector('#data')?.textContent ?? '{}') as PageData;
}
