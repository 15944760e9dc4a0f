// Uses an engine that runs in another tab or process.

import type { Backend, Shown } from './actions.ts';
import { type Channel, Link } from './link.ts';
import { applyPatch, type Patch } from './patch.ts';

export class Guest implements Backend {
  readonly link: Link;
  #shown: Shown | undefined;

  constructor(channel: Channel, onChange: () => void) {
    this.link = new Link(channel, {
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
    return this.link.call(name, ...args);
  }

  close(): void {
    this.link.close();
  }
}
