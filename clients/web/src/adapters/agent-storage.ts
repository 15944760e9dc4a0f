// What a page keeps in the browser, a window gets from its agent: the contents of files, drafts and small settings.

import { WINDOW_FILES_PATH } from '@rockpool/client-core/window';
import type { BrowserBlobs } from './blobs.ts';
import type { PageStorage } from './borrowed-computer.ts';

export function agentBlobs(): Pick<BrowserBlobs, 'asFile' | 'write'> {
  /** A ZIP file that is written in order, to be downloaded. Browsers move large blobs to the disk. */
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

/** `send` gets each change; no value for a key that is removed. */
export function agentValues(
  first: Readonly<Record<string, string>>,
  send: (key: string, value?: string) => void,
): PageStorage {
  const values = new Map(Object.entries(first));
  return {
    getItem: (key) => values.get(key) ?? null,
    setItem(key, value) {
      if (values.get(key) !== value) send(key, value);
      values.set(key, value);
    },
    removeItem(key) {
      if (values.delete(key)) send(key);
    },
  };
}
