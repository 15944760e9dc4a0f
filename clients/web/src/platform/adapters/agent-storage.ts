// Storage for an agent's window: file contents, drafts and small settings are kept by the agent instead of the browser.

import type { EngineClient } from '@rockpool/client-core/remote';
import { WINDOW_FILES_PATH } from '@rockpool/client-core/window';
import { logged } from '../log.ts';
import type { BrowserBlobs } from './blobs.ts';
import type { PageStorage } from './borrowed-computer.ts';

export function agentBlobs(): Pick<BrowserBlobs, 'asFile' | 'write'> {
  /**
   * The ZIP file that is being written sequentially for a download. Its parts are blobs, because browsers move large
   * blobs to the disk.
   */
  let written: { readonly name: string; readonly parts: Blob[] } | undefined;
  return {
    async write(name, _offset, data) {
      if (written?.name !== name) written = { name, parts: [] };
      written.parts.push(new Blob([data as Uint8Array<ArrayBuffer>]));
    },
    async asFile(name) {
      if (written?.name === name) {
        const { parts } = written;
        written = undefined;
        return new File(parts, name);
      }
      const answer = await fetch(WINDOW_FILES_PATH + name);
      return answer.ok ? new File([await answer.blob()], name) : undefined;
    },
  };
}

type Values = Readonly<Record<string, string>>;
/** A change without a value removes the key. */
type Change = readonly [key: string, value?: string | undefined];

/** Page storage that all windows of an agent share, as tabs share localStorage. */
export class AgentValues implements PageStorage {
  readonly #values: Map<string, string>;
  readonly #onChangedElsewhere: () => void;
  /**
   * This window's changes that the agent has not confirmed, by key. Another window's change to such a key is ignored,
   * because it reached the agent first and will be overwritten.
   */
  readonly #unsaved = new Map<string, Change>();
  #agent: Pick<EngineClient, 'call'> | undefined;

  constructor(first: Values, onChangedElsewhere: () => void) {
    this.#values = new Map(Object.entries(first));
    this.#onChangedElsewhere = onChangedElsewhere;
  }

  /** Watches the agent's values and resends unconfirmed changes. Must be called for each new connection to the agent. */
  connect(agent: Pick<EngineClient, 'call'>): void {
    this.#agent = agent;
    const onAll = (all: Values) => {
      const keys = new Set([...this.#values.keys(), ...Object.keys(all)]);
      for (const key of keys) this.#applyFromAgent(key, all[key]);
    };
    agent
      .call('watchValues', [onAll, (...change: Change) => this.#applyFromAgent(...change)])
      .catch(logged('The values of the window are not watched.'));
    for (const change of this.#unsaved.values()) this.#send(change);
  }

  keys(): Iterable<string> {
    return this.#values.keys();
  }

  getItem(key: string): string | null {
    return this.#values.get(key) ?? null;
  }

  setItem(key: string, value: string): void {
    this.#change([key, value]);
  }

  removeItem(key: string): void {
    this.#change([key]);
  }

  /** Returns false if the key already had this value. */
  #apply(key: string, value?: string): boolean {
    if (this.#values.get(key) === value) return false;
    if (value === undefined) this.#values.delete(key);
    else this.#values.set(key, value);
    return true;
  }

  #applyFromAgent(key: string, value?: string): void {
    if (!this.#unsaved.has(key) && this.#apply(key, value)) this.#onChangedElsewhere();
  }

  #change(change: Change): void {
    if (!this.#apply(...change)) return;
    this.#unsaved.set(change[0], change);
    // A draft is removed just before it is set again. Send only the last change, so that other windows never see it empty.
    queueMicrotask(() => this.#send(change));
  }

  #send(change: Change): void {
    const isNewest = () => this.#unsaved.get(change[0]) === change;
    const confirmed = () => isNewest() && this.#unsaved.delete(change[0]);
    if (isNewest()) this.#agent?.call('setValue', change).then(confirmed, () => {});
  }
}
