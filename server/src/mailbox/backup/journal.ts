// [STBY-5] Wraps the directory of pool backups and reports each write and deletion, for replication to the standbys.

import type { CheckedObjects } from './checked-objects.ts';
import type { DirectoryObjects, Objects } from './objects.ts';

type Store = Objects & Pick<CheckedObjects, 'trackLoss'>;
type Directory = Pick<DirectoryObjects, 'folders' | 'move'>;

interface Listener {
  willErase(name: string): Promise<void>;
  /** If `data` is missing, the object has been erased. */
  changed(name: string, data?: Uint8Array): void;
}

export class Journal implements Objects {
  /** Only the active mailbox sets a listener. */
  listener: Listener | undefined;
  readonly #store: Store;
  readonly #directory: Directory;
  readonly #freeBytesMin: number;

  constructor(store: Store, directory: Directory, freeBytesMin: number) {
    this.#store = store;
    this.#directory = directory;
    this.#freeBytesMin = freeBytesMin;
  }

  readonly list = (prefix: string) => this.#store.list(prefix);
  readonly folders = (prefix: string) => this.#directory.folders(prefix);
  readonly get = (name: string) => this.#store.get(name);
  readonly move = (name: string, to: string) => this.#directory.move(name, to);
  readonly trackLoss = (name: string) => this.#store.trackLoss(name);
  readonly freeBytes = () => this.#store.freeBytes();

  async put(name: string, data: Uint8Array): Promise<void> {
    await this.#store.put(name, data);
    this.listener?.changed(name, data);
  }

  async remove(name: string): Promise<void> {
    await this.listener?.willErase(name);
    await this.#store.remove(name);
    this.listener?.changed(name);
  }

  /**
   * Stores an object from another mailbox. Resolves with false if too little space would remain, because a node may
   * share the disk and must not find it full.
   */
  async putCopy(name: string, data: Uint8Array): Promise<boolean> {
    const fits = (await this.freeBytes()) - data.length >= this.#freeBytesMin;
    if (fits) await this.put(name, data);
    return fits;
  }
}
