// Delays new commands in all groups for a moment, so that a backup finds all of them in one state. Leaders
// answer "busy" meanwhile, and the submitting nodes send the commands again by themselves. A delay is kept in
// memory and has a deadline, so it ends whatever happens to the node that asked for it.

import { decodeCommandDelay, encodeCommandDelay } from '../format/command-delay.ts';
import type { Clock } from './clock.ts';
import type { NodesView } from './reconciler.ts';

export interface CommandDelayPorts {
  readonly self: string;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly isConnected: (nodeId: string) => boolean;
  nodes(): Pick<NodesView, 'staying' | 'leaving'>;
  send(nodeId: string, payload: Uint8Array): void;
  /** A delay was ended early. */
  ended(): void;
}

export class CommandDelay {
  readonly #ports: CommandDelayPorts;
  /** By the node that asked, on the monotonic clock. */
  readonly #untilMs = new Map<string, number>();
  /** Several backups of this node may need a delay at once. */
  #users = 0;

  constructor(ports: CommandDelayPorts) {
    this.#ports = ports;
  }

  /** Asked for each command, and almost always there is no delay. */
  get isOn(): boolean {
    for (const [nodeId, untilMs] of this.#untilMs) {
      if (this.#ports.clock.monotonicMs() < untilMs) return true;
      this.#untilMs.delete(nodeId);
    }
    return false;
  }

  /** Starts the delay on this node and all connected ones, and returns the function that ends it. */
  begin(forMs: number): () => void {
    this.#users += 1;
    this.#ask(forMs);
    return () => {
      this.#users -= 1;
      if (this.#users === 0) this.#ask(0);
    };
  }

  /** False if the payload is damaged. A newer one is ignored, since nothing but the backup's success depends on it. */
  received(nodeId: string, payload: Uint8Array): boolean {
    const forMs = decodeCommandDelay(payload);
    if (typeof forMs === 'number') this.#set(nodeId, forMs);
    return forMs !== 'damaged';
  }

  /** The connection to the node broke, so it could not say when it is done. */
  lost(nodeId: string): void {
    this.#untilMs.delete(nodeId);
  }

  #ask(forMs: number): void {
    const { self, nodes, isConnected, send } = this.#ports;
    const { staying, leaving } = nodes();
    const payload = encodeCommandDelay(forMs);
    for (const nodeId of [...staying, ...leaving]) {
      if (isConnected(nodeId)) send(nodeId, payload);
    }
    this.#set(self, forMs);
  }

  #set(nodeId: string, forMs: number): void {
    this.#untilMs.set(nodeId, this.#ports.clock.monotonicMs() + forMs);
    if (forMs === 0) this.#ports.ended();
  }
}
