// Uses an engine that runs in another tab or process.

import type { Backend, Shown } from './actions.ts';
import { applyPatch, type Patch } from './patch.ts';
import { Rpc, type RpcChannel } from './rpc.ts';

export class EngineClient implements Backend {
  readonly rpc: Rpc;
  #shown: Shown | undefined;

  constructor(channel: RpcChannel, onChange: () => void) {
    this.rpc = new Rpc(channel, {
      show: (patch) => {
        this.#shown = applyPatch(this.#shown, patch as Patch) as Shown;
        onChange();
      },
    });
  }

  view() {
    return this.#shown?.view;
  }

  transfers() {
    return this.#shown?.transfers ?? [];
  }

  call(name: string, args: readonly unknown[]): Promise<unknown> {
    return this.rpc.call(name, ...args);
  }

  close(): void {
    this.rpc.close();
  }
}
