import type { LocalReport } from '@raft/monitor/internal';
import type { NodeProcess } from './node-process.js';
import type { NodeState } from './state.js';

/** Actions that the web page can perform on a node. */
export const nodeActions = ['kill', 'pause', 'resume', 'start', 'isolate', 'reconnect'] as const;
export type NodeAction = (typeof nodeActions)[number];

interface Slot {
  readonly process: NodeProcess;
  state: LocalReport['processes'][string];
  /** Whether the node was killed from the web page, which can restart it. */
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
  /** Called when all nodes have exited, unless all of them were killed from the web page. */
  onAllEnded(): void;
}

/** Manages the node processes. A node that has exited can be restarted. */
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

  /** Returns false if the node is unknown or the action is invalid in its current state. */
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
      process.setPaused(action === 'pause');
      slot.state = action === 'pause' ? 'paused' : 'running';
    }
    return true;
  }

  /** Stops all nodes and resolves when they have exited. Kills any that are still running after `timeoutMs`. */
  async stop(timeoutMs: number): Promise<void> {
    const { all } = this;
    for (const process of all) process.stop();
    const timer = setTimeout(() => all.forEach((process) => process.kill('SIGKILL')), timeoutMs);
    await Promise.all(all.map(async ({ ended }) => ended));
    clearTimeout(timer);
  }
}
