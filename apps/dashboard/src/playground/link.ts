import type { Seed } from './seed-player.js';
import type { Intervention } from './track.js';

/** The page state that is encoded in the URL. */
export interface PageState {
  /** What to play: a named lesson or scenario, a custom script, or a simulator seed. */
  readonly source:
    | { readonly type: 'lesson'; readonly name: string }
    | { readonly type: 'scenario'; readonly name: string }
    | { readonly type: 'script'; readonly text: string }
    | ({ readonly type: 'seed' } & Seed);
  /** The frame number. If undefined, the page opens at a seed's failure, at the first partition, or at the start. */
  readonly frame: number | undefined;
  readonly interventions: readonly Intervention[];
  /** The answers that the user chose in a lesson. */
  readonly answers?: readonly (number | undefined)[];
}

/** The most nodes that fit in the diagram. */
export const MAX_NODES = 9;

/** The longest script that a link can hold. Compressed data can expand a thousandfold. */
export const MAX_SCRIPT_BYTES: number = 256 * 1024;

/** `#s=commit-figure-8&n=42&do=17:crash+1~25:heal`, `#lesson=write&n=9&a=1`, `#seed=8123&n=42`, `#simulate=7&faults=0,3` */
export async function writeLink({ source, frame, interventions, answers = [] }: PageState): Promise<string> {
  const fields = new URLSearchParams();
  if (source.type === 'script') fields.set('p', await compress(source.text));
  else if (source.type === 'seed') {
    fields.set(source.isWhole === true ? 'simulate' : 'seed', String(source.seed));
    if (source.faults !== undefined) fields.set('faults', source.faults.join() || 'none');
    if (source.nodes !== undefined) fields.set('nodes', String(source.nodes));
  } else fields.set(source.type === 'lesson' ? 'lesson' : 's', source.name);
  if (frame !== undefined && (frame > 0 || source.type === 'seed')) fields.set('n', String(frame));
  if (answers.some((answer) => answer !== undefined)) fields.set('a', answers.join('.'));
  if (interventions.length > 0) fields.set('do', interventions.map(({ at, line }) => `${at}:${line}`).join('~'));
  return `#${fields.toString().replaceAll('%3A', ':').replaceAll('%3E', '>').replaceAll('%7E', '~')}`;
}

/** Parses a URL fragment. Returns undefined if it does not describe anything to play. */
export async function readLink(hash: string): Promise<PageState | undefined> {
  const fields = new URLSearchParams(hash.replace(/^#/, ''));
  const source = await readSource(fields);
  if (source === undefined) return undefined;
  const number = wholeNumber(fields.get('n'));
  const interventions = (fields.get('do') ?? '').split('~').flatMap((text) => {
    const [, at, line] = /^(\d+):(.+)$/.exec(text) ?? [];
    return at === undefined || line === undefined ? [] : [{ at: Number(at), line }];
  });
  const answers = fields.get('a')?.split('.').map(wholeNumber);
  return {
    source,
    frame: number ?? (source.type === 'seed' ? undefined : 0),
    interventions,
    ...(answers && { answers }),
  };
}

/** Parses a non-negative integer. Returns undefined for any other text. */
function wholeNumber(text: string | null): number | undefined {
  return text !== null && /^\d{1,15}$/.test(text) ? Number(text) : undefined;
}

async function readSource(fields: URLSearchParams): Promise<PageState['source'] | undefined> {
  const [lesson, scenario, script] = ['lesson', 's', 'p'].map((name) => fields.get(name) ?? '');
  if (lesson) return { type: 'lesson', name: lesson };
  if (scenario) return { type: 'scenario', name: scenario };
  const coreSeed = wholeNumber(fields.get('seed'));
  const seed = coreSeed ?? wholeNumber(fields.get('simulate'));
  if (seed !== undefined) {
    const list = fields.get('faults');
    if (list !== null && !/^(none|\d+(,\d+)*)$/.test(list)) return undefined;
    const faults = list === 'none' ? [] : list?.split(',').map(Number);
    const source = { type: 'seed', seed, nodes: nodesIn(fields.get('nodes')), faults } as const;
    return coreSeed === undefined ? { ...source, isWhole: true } : source;
  }
  if (!script) return undefined;
  const text = await decompress(script).catch(() => undefined);
  return text === undefined ? undefined : { type: 'script', text };
}

function nodesIn(text: string | null): number | undefined {
  const nodes = wholeNumber(text);
  return nodes === undefined || nodes < 1 || nodes > MAX_NODES ? undefined : nodes;
}

async function compress(text: string): Promise<string> {
  const bytes = new Uint8Array(
    await readAll(new Blob([text]).stream().pipeThrough(new CompressionStream('deflate-raw'))),
  );
  return bytes.toBase64({ alphabet: 'base64url', omitPadding: true });
}

async function decompress(code: string): Promise<string> {
  const bytes = Uint8Array.fromBase64(code, { alphabet: 'base64url' });
  let length = 0;
  const limit = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, output) {
      length += chunk.length;
      if (length > MAX_SCRIPT_BYTES) throw new RangeError(`the script is longer than ${MAX_SCRIPT_BYTES} bytes`);
      output.enqueue(chunk);
    },
  });
  // A browser decompresses each input chunk in full, so small chunks are what bounds its memory.
  let offset = 0;
  const input = new ReadableStream<Uint8Array<ArrayBuffer>>({
    pull: (output) =>
      offset < bytes.length ? output.enqueue(bytes.subarray(offset, (offset += 1024))) : output.close(),
  });
  return new TextDecoder().decode(
    await readAll(input.pipeThrough(new DecompressionStream('deflate-raw')).pipeThrough(limit)),
  );
}

function readAll(stream: ReadableStream<Uint8Array>): Promise<ArrayBuffer> {
  return new Response(stream).arrayBuffer();
}
