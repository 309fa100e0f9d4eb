import type { LocalReport } from '@raft/monitor/internal';
import type { NodeProcess } from './node-process.js';
import type { NodeState } from './state.js';

/** What the page can do to a node. */
export const nodeActions = ['kill', 'pause', 'resume', 'start', 'isolate', 'reconnect'] as const;
export type NodeAction = (typeof nodeActions)[number];

interface Slot {
  readonly process: NodeProcess;
  state: LocalReport['processes'][string];
  /** It was ended from the page, which may start it again. */
  wasKilled: boolean;
  isIsolated: boolean;
}

const isPossible: Readonly<Record<NodeAction, (slot: Slot) => boolean>> = {
  kill: ({ state }) => state !== 'ended',
  pause: ({ state }) => state === 'running',
  resume: ({ state }) => state === 'paused',
  start: ({ state }) => state === 'ended',
  isolate: ({ state, isIsolated }) => state === 'running' && !isIsolated,
  reconnect: ({ state, isIsolated }) => state === 'running' && isIsolated,
};

interface Hooks {
  /** Throws if the process cannot be started. */
  start(node: NodeState): NodeProcess;
  onRestart(process: NodeProcess): void;
  onEnd(process: NodeProcess, how: string): void;
  /** None is left, and not all were ended from the page. */
  onAllEnded(): void;
}

/** The processes of the nodes. One that has ended can be started again. */
export class NodeProcesses {
  readonly #hooks: Hooks;
  readonly #slots = new Map<string, Slot>();

  constructor(hooks: Hooks) {
    this.#hooks = hooks;
  }

  get all(): readonly NodeProcess[] {
    return [...this.#slots.values()].map(({ process }) => process);
  }

  get states(): LocalReport['processes'] {
    return Object.fromEntries([...this.#slots].map(([id, { state }]) => [id, state]));
  }

  get isolated(): LocalReport['isolated'] {
    return [...this.#slots].flatMap(([id, { isIsolated }]) => (isIsolated ? [id] : []));
  }

  get dropped(): LocalReport['dropped'] {
    return Object.fromEntries([...this.#slots].map(([id, { process }]) => [id, process.dropped()]));
  }

  start(node: NodeState): NodeProcess {
    const process = this.#hooks.start(node);
    const slot: Slot = { process, state: 'running', wasKilled: false, isIsolated: false };
    this.#slots.set(node.id, slot);
    void process.ended.then((how) => {
      slot.state = 'ended';
      slot.isIsolated = false;
      this.#hooks.onEnd(process, how);
      const slots = [...this.#slots.values()];
      if (slots.every(({ state, wasKilled }) => state === 'ended' && !wasKilled)) this.#hooks.onAllEnded();
    });
    return process;
  }

  /** Returns false if the node is unknown, or in no state for this. */
  act(id: string, action: NodeAction): boolean {
    const slot = this.#slots.get(id);
    if (slot === undefined || !isPossible[action](slot)) return false;
    const { process } = slot;
    if (action === 'start') this.#hooks.onRestart(this.start(process.node));
    else if (action === 'kill') {
      slot.wasKilled = true;
      process.kill('SIGKILL');
    } else if (action === 'isolate' || action === 'reconnect') {
      slot.isIsolated = action === 'isolate';
      process.setIsolated(slot.isIsolated);
    } else {
      slot.state = action === 'pause' ? 'paused' : 'running';
      process.kill(action === 'pause' ? 'SIGSTOP' : 'SIGCONT');
    }
    return true;
  }

  /** Resolves when all have ended; those that do not within `timeoutMs` are killed. */
  async stop(timeoutMs: number): Promise<void> {
    const { all } = this;
    // A paused process takes the first signal only with the second.
    for (const signal of ['SIGTERM', 'SIGCONT'] as const) for (const process of all) process.kill(signal);
    const timer = setTimeout(() => all.forEach((process) => process.kill('SIGKILL')), timeoutMs);
    await Promise.all(all.map(async ({ ended }) => ended));
    clearTimeout(timer);
  }
}
