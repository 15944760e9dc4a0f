// Unsent texts and attached files. Texts are stored on this device; files only last as long as the page.

import type { Id } from '@rockpool/client-core';
import { fileKey } from '../files/file-source.ts';
import type { Transferred } from '../sending/transferred-files.ts';

/** `folders` are reported but not sent. */
export interface Draft extends Transferred {
  readonly text: string;
  write(text: string): void;
  attach(transferred: Transferred): void;
  /** Turns the text into an attached file. */
  attachText(): void;
  detach(file: File): void;
  clear(): void;
}

const NOTHING: Transferred = { files: [], folders: [] };

export class Drafts {
  readonly #storage: Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>;
  /** Texts that did not fit into the storage. */
  readonly #unstored = new Map<string, string>();
  readonly #attached = new Map<string, Transferred>();

  constructor(storage: Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>) {
    this.#storage = storage;
  }

  /** Whether closing the page would lose texts or files. */
  get hasUnsavedContent(): boolean {
    return (
      this.#unstored.size > 0 || [...this.#attached.values()].some(({ files }) => files.length > 0)
    );
  }

  /** A draft belongs to an account, because several people may use this device. */
  of(userId: Id, poolId: Id, onChange: (isTextChanged: boolean) => void): Draft {
    const key = `rockpool-draft/${userId}/${poolId}`;
    // Always read from the storage, because another tab may have changed the text.
    const text = this.#unstored.get(key) ?? this.#storage.getItem(key) ?? '';
    const attached = this.#attached.get(key) ?? NOTHING;
    const change = (newText: string, newAttached: Transferred) => {
      if (newText !== text) this.#store(key, newText);
      this.#attached.set(key, newAttached);
      onChange(newText !== text);
    };
    return {
      ...attached,
      text,
      write: (newText) => change(newText, { ...attached, folders: [] }),
      attach: ({ files, folders }) =>
        change(text, { files: withoutRepeats([...attached.files, ...files]), folders }),
      attachText: () => {
        const file = new File([text], 'message.txt', { type: 'text/plain' });
        change('', { files: withoutRepeats([...attached.files, file]), folders: [] });
      },
      detach: (file) =>
        change(text, { ...attached, files: attached.files.filter((other) => other !== file) }),
      clear: () => change('', NOTHING),
    };
  }

  #store(key: string, text: string): void {
    this.#unstored.delete(key);
    this.#storage.removeItem(key);
    if (text === '') return;
    try {
      this.#storage.setItem(key, text);
    } catch {
      this.#unstored.set(key, text);
    }
  }
}

function withoutRepeats(files: readonly File[]): readonly File[] {
  return [...new Map(files.map((file) => [fileKey(file), file])).values()];
}
