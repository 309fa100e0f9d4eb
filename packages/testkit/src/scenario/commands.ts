import { EntryType, seededRandom } from '@raft/core';
import type { NodeId } from '@raft/core';
import type { RaftOptions } from '@raft/core/consensus';
import { ScriptedCluster, defaultOptions } from './cluster.js';
import type { ClusterEvent, ClusterEvents, ClusterSetup } from './cluster.js';
import { expectation } from './expectations.js';
import type { Route } from './network.js';
import { checkArguments, endsOf, numberIn } from './arguments.js';
import type { Form } from './arguments.js';

/** The state of a running script. */
export class ScriptState {
  readonly setup: ClusterSetup = {
    voters: [],
    learners: [],
    spares: [],
    logs: new Map(),
    hardStates: new Map(),
    options: {},
    random: () => 0.5,
    hasIdentities: false,
  };
  #cluster: ScriptedCluster | undefined;

  get cluster(): ScriptedCluster {
    if (this.#cluster === undefined)
      throw new Error('the cluster has not been created yet: the scenario must run an action first');
    return this.#cluster;
  }

  /** Starts the cluster described by the setup commands, unless it is already running. */
  *start(): Generator<ScenarioEvent, void> {
    if (this.isSetUp) return;
    this.#cluster = new ScriptedCluster(this.setup);
    yield { type: 'start' };
  }

  /** All nodes declared by the setup commands. */
  get nodes(): NodeId[] {
    const { voters, learners, spares } = this.setup;
    return [...voters, ...learners, ...spares];
  }

  get isSetUp(): boolean {
    return this.#cluster !== undefined;
  }
}

export type ScenarioEvent =
  | ClusterEvent
  /** The cluster as the setup describes it. */
  | { readonly type: 'start' }
  /** A script line that is itself an event, such as `crash 1`. */
  | { readonly type: 'command'; readonly line: string };

/** Runs a command. Returns the events it triggers, or nothing if the command is itself the event. */
type Command = (state: ScriptState, words: string[], line: string) => ClusterEvents | void;

/** Wraps a command so that its arguments are validated before it runs. */
const takes =
  (form: readonly Form[], play: Command): Command =>
  (state, words, line) => {
    checkArguments(words, form, state.nodes);
    return play(state, words, line);
  };

/**
 * Matches messages by link (`1->2`, `1->*` or `*->2`) and optionally by kind. A number N selects only the Nth match.
 */
function route([link = '', kind, number]: readonly string[]): Route {
  const [from, to] = endsOf(link);
  let count = 0;
  return ({ message, kind: own }) =>
    (from === '*' || message.from === from) &&
    (to === '*' || message.to === to) &&
    (kind === undefined || kind === own) &&
    (number === undefined || ++count === Number(number));
}

function options([name = '', value = '']: readonly string[]): Partial<RaftOptions> {
  if (!Object.hasOwn(defaultOptions, name))
    throw new Error(`unknown option ${name}; valid options: ${Object.keys(defaultOptions).join(', ')}`);
  const isSwitch = typeof defaultOptions[name as keyof typeof defaultOptions] === 'boolean';
  checkArguments([value], [isSwitch ? 'switch' : 'number'], []);
  return { [name]: isSwitch ? value === 'on' : numberIn(value) };
}

/** The links that `1->2` or `1` names: one direction, or both directions between node 1 and every other node. */
function links(nodes: readonly NodeId[], word: string): [NodeId, NodeId][] {
  if (word.includes('->')) return [endsOf(word)];
  const others = nodes.filter((id) => id !== word);
  return others.flatMap((id): [NodeId, NodeId][] => [
    [word, id],
    [id, word],
  ]);
}

/** Runs the step that starts a membership change or leadership transfer, and records the reason if it is rejected. */
function begin(cluster: ScriptedCluster, id: NodeId, refusal: { readonly why: string } | undefined): void {
  cluster.refusal = refusal?.why;
  cluster.turn(id);
}

const setups: Readonly<Record<string, Command>> = {
  voters: takes(['name+'], ({ setup }, words) => void setup.voters.push(...words)),
  learners: takes(['name+'], ({ setup }, words) => void setup.learners.push(...words)),
  spares: takes(['name+'], ({ setup }, words) => void setup.spares.push(...words)),
  log: takes(['node', 'number*'], ({ setup }, [id = '', ...terms]) => void setup.logs.set(id, terms.map(numberIn))),
  term: takes(
    ['node', 'number'],
    ({ setup }, [id = '', term = '']) =>
      void setup.hardStates.set(id, { ...setup.hardStates.get(id), term: numberIn(term) }),
  ),
  commit: takes(
    ['node', 'number'],
    ({ setup }, [id = '', index = '']) =>
      void setup.hardStates.set(id, { ...setup.hardStates.get(id), commitIndex: numberIn(index) }),
  ),
  identities: takes([], ({ setup }) => void (setup.hasIdentities = true)),
  /** Seeds the random election timeouts. Without a seed, all timeouts are equal. */
  seed: takes(['number'], ({ setup }, [seed = '']) => void (setup.random = seededRandom(numberIn(seed)))),
  option: takes(['text', 'text'], ({ setup }, words) => void Object.assign(setup.options, options(words))),
};

const heal: Command = takes(['links*'], ({ cluster, nodes }, words) => {
  if (words.length === 0) cluster.network.heal();
  for (const word of words) for (const [from, to] of links(nodes, word)) cluster.network.heal(from, to);
});

const actions: Readonly<Record<string, Command>> = {
  timeout: takes(['node'], ({ cluster }, [id = '']) => cluster.timeout(id)),
  elect: takes(['node'], function* ({ cluster }, [id = '']) {
    yield* cluster.timeout(id);
    yield* cluster.settle();
    const { role } = cluster.node(id).raft;
    if (role !== 'leader') throw new Error(`node ${id} was not elected; its role is ${role}`);
  }),
  pass: takes(['number'], ({ cluster }, [ms = '']) => cluster.pass(numberIn(ms), false)),
  run: takes(['number'], ({ cluster }, [ms = '']) => cluster.pass(numberIn(ms), true)),
  settle: takes([], ({ cluster }) => cluster.settle()),
  deliver: takes(['link', 'message?', 'number?'], ({ cluster }, words) => cluster.deliver('inFlight', route(words))),
  drop: takes(['link', 'message?', 'number?'], ({ cluster }, words) => {
    cluster.network.take('inFlight', route(words));
  }),
  park: takes(['link', 'message?', 'number?'], ({ cluster }, words) => {
    cluster.network.parked.push(...cluster.network.take('inFlight', route(words)));
  }),
  copy: takes(['link', 'message?', 'number?'], ({ cluster }, words) => cluster.network.copy(route(words))),
  unpark: takes(['link', 'message?', 'number?'], ({ cluster }, words) => cluster.deliver('parked', route(words))),
  cut: takes(['links+'], ({ cluster, nodes }, words) => {
    for (const word of words) for (const [from, to] of links(nodes, word)) cluster.network.cut(from, to);
  }),
  /** `split 1,2 3,4,5` partitions the network into groups. Unlisted nodes form one additional group. */
  split: takes(['nodes+'], ({ cluster: { network }, nodes }, words) => {
    const groupOf = (id: NodeId): number => words.findIndex((word) => word.split(',').includes(id));
    network.heal();
    for (const from of nodes) for (const to of nodes) if (groupOf(from) !== groupOf(to)) network.cut(from, to);
  }),
  heal,
  /** An alias that existing scripts and playground links use. */
  mend: heal,
  /** `crash 1 keeps 2`: the two oldest writes that were not synced survive. */
  crash: takes(['node', 'text*'], ({ cluster }, [id = '', ...rest]) => {
    if (rest.length > 0) checkArguments(rest, ['keeps', 'number'], []);
    cluster.crash(id, numberIn(rest[1] ?? '0'));
  }),
  restart: takes(['node'], ({ cluster }, [id = '']) => cluster.restart(id)),
  wipe: takes(['node'], ({ cluster }, [id = '']) => cluster.wipe(id)),
  pause: takes(['node'], ({ cluster }, [id = '']) => cluster.pause(id)),
  wake: takes(['node'], ({ cluster }, [id = '']) => cluster.wake(id)),
  freeze: takes(['node'], ({ cluster }, [id = '']) => void cluster.frozen.add(id)),
  thaw: takes(['node'], ({ cluster }, [id = '']) => {
    cluster.frozen.delete(id);
    cluster.turn(id);
  }),
  /** Completes the oldest write of a frozen disk. */
  sync: takes(['node'], ({ cluster }, [id = '']) => {
    if (!cluster.node(id).sync()) throw new Error(`node ${id} has no pending writes to sync`);
    cluster.turn(id);
  }),
  fill: takes(['node'], ({ cluster }, [id = '']) => void (cluster.disk(id).isFull = true)),
  free: takes(['node'], ({ cluster }, [id = '']) => void (cluster.disk(id).isFull = false)),
  propose: takes(['node', 'text+'], ({ cluster }, [id = '', ...texts]) => {
    for (const text of texts) cluster.propose(id, text);
  }),
  forward: takes(['node', 'text'], ({ cluster }, [id = '', text = '']) => {
    const command = { type: EntryType.command, data: new TextEncoder().encode(text) };
    if (cluster.node(id).raft.forward([command], cluster.now) === undefined)
      throw new Error(`node ${id} cannot forward the command: no known leader`);
    cluster.turn(id);
  }),
  read: takes(['node', 'text', 'level?'], ({ cluster }, [id = '', name = '', level]) =>
    cluster.read(id, name, level === 'lease' ? 'lease' : 'linearizable'),
  ),
  transfer: takes(['node', 'node?'], ({ cluster }, [id = '', target]) => {
    begin(cluster, id, cluster.node(id).raft.transferLeadership(target, cluster.now));
  }),
  change: takes(['node', 'text+'], ({ cluster, nodes }, [id = '', ...words]) => {
    const lists: Record<string, NodeId[]> = {};
    for (let at = 0; at < words.length; at += 2) {
      const [list = '', ids = ''] = words.slice(at, at + 2);
      checkArguments(words.slice(at, at + 2), ['list', 'nodes'], nodes);
      lists[list] = [...(lists[list] ?? []), ...ids.split(',')];
    }
    const { add, remove, learners } = lists;
    begin(cluster, id, cluster.node(id).raft.changeMembership({ add, remove, learners }, cluster.now).refusal);
  }),
  snapshot: takes(['node'], ({ cluster }, [id = '']) => {
    cluster.node(id).snapshot();
    cluster.turn(id);
  }),
  expect: takes(['text+'], ({ cluster, nodes }, words, line) => expectation(cluster, nodes, words, line)),
};

/** Runs one script line, yielding each event. Throws an Error if the line is invalid or an expectation fails. */
export function* play(state: ScriptState, line: string): Generator<ScenarioEvent, void> {
  const [name = '', ...words] = line
    .replaceAll(/[:]/g, ' ')
    .split(/\s+/)
    .filter((word) => word !== '');
  const setup = state.isSetUp ? undefined : setups[name];
  if (setup !== undefined) return void setup(state, words, line);
  const action = actions[name];
  if (action === undefined) {
    const isLate = name in setups;
    throw new Error(isLate ? `${name} must come before the first action` : `unknown command ${name}`);
  }
  yield* state.start();
  let isEvent = true;
  for (const event of action(state, words, line) ?? []) {
    isEvent = false;
    yield event;
  }
  if (isEvent) yield { type: 'command', line };
}
