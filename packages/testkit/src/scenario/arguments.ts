import type { NodeId } from '@raft/core';
import { messageKinds } from './node.js';

type Kind =
  | 'text'
  | 'number'
  | 'name'
  | 'node'
  | 'nodes'
  | 'link'
  | 'links'
  | 'message'
  | 'level'
  | 'switch'
  | 'list'
  | 'keeps';

/** Validates a word of each kind: throws an Error if it is invalid. `nodes` are the nodes declared so far. */
const kinds: Readonly<Record<Kind, (word: string, nodes: readonly NodeId[]) => void>> = {
  text() {},
  number: (word) => void numberIn(word),
  name(word, nodes) {
    if (!/^[\w.-]+$/.test(word)) throw new Error(`expected a node name such as 1, got ${word}`);
    if (nodes.includes(word)) throw new Error(`duplicate node ${word}`);
  },
  node(word, nodes) {
    if (!nodes.includes(word)) throw new Error(`unknown node ${word}; known nodes: ${nodes.join(', ') || 'none'}`);
  },
  /** Node ids, separated by commas. */
  nodes(word, nodes) {
    for (const id of word.split(',')) kinds.node(id, nodes);
  },
  /** One direction between two nodes; `*` stands for any node. */
  link(word, nodes) {
    for (const id of endsOf(word)) if (id !== '*') kinds.node(id, nodes);
  },
  /** One link, or a node id for all links of that node. */
  links(word, nodes) {
    for (const id of word.includes('->') ? endsOf(word) : [word]) kinds.node(id, nodes);
  },
  message: (word) => oneOf(messageKinds, word),
  level: (word) => oneOf(['linearizable', 'lease'], word),
  switch: (word) => oneOf(['on', 'off'], word),
  list: (word) => oneOf(['add', 'remove', 'learners'], word),
  keeps: (word) => oneOf(['keeps'], word),
};

/** The kind of an argument. `?`: optional; `+`: one or more; `*`: any number. */
export type Form = `${Kind}${'' | '?' | '+' | '*'}`;

/** Throws an Error that names the first argument that is invalid, superfluous or missing. */
export function checkArguments(words: readonly string[], form: readonly Form[], nodes: readonly NodeId[]): void {
  const repeated = form.findLast((part) => /[+*]$/.test(part));
  for (const [position, word] of words.entries()) {
    const part = form[position] ?? repeated;
    if (part === undefined) throw new Error(`unexpected argument ${word}`);
    kinds[part.replace(/\W$/, '') as Kind](word, nodes);
  }
  const missing = form[words.length];
  if (missing !== undefined && !/[?*]$/.test(missing)) throw new Error(`missing argument: ${missing.replace('+', '')}`);
}

export function numberIn(word: string): number {
  const value = Number(word);
  if (word === '' || !Number.isFinite(value)) throw new Error(`expected a number, got ${word}`);
  return value;
}

/** The sender and the receiver of a link such as `1->2`. */
export function endsOf(link: string): [NodeId, NodeId] {
  const [from, to, ...more] = link.split('->');
  if (from === undefined || to === undefined || more.length > 0)
    throw new Error(`expected a link such as 1->2, got ${link}`);
  return [from, to];
}

function oneOf(known: readonly string[], word: string): void {
  if (!known.includes(word))
    throw new Error(`expected ${known.join(', ').replace(/, ([^,]+)$/, ' or $1')}, got ${word}`);
}
