// Saves a ZIP file without keeping it in memory: either where the person chooses, or as a download from the browser's
// file storage.

import type { ActionResult } from '@rockpool/client-core';
import { toHex } from '@rockpool/protocol';
import { loadedSoon } from '../../platform/loaded-on-use.ts';
import type { AppServices } from '../../platform/services.ts';
import { pickTarget, saveFailed, shareOrDownload, writeTarget } from './save-to-disk.ts';
import type { ZipContent } from './zip-file.ts';

export const zipFile = loadedSoon(async () => {
  const { readZip, writeZip } = await import('./zip-file.ts');
  return { readZip, writeZip };
});

export interface SaveOptions {
  readonly signal: AbortSignal;
  onBytes(bytes: number): void;
}

/** Resolves to the name under which the file was saved, or to undefined if the person cancelled. */
export async function saveZip(
  { blobs }: Pick<AppServices, 'blobs'>,
  content: ZipContent & { readonly name: string },
  options: SaveOptions,
): Promise<ActionResult<string | undefined>> {
  const { name } = content;
  const target = await pickTarget(name);
  if (target === 'cancelled') return { ok: true, value: undefined };
  try {
    const { writeZip } = await zipFile.load();
    if (target !== undefined) {
      await writeTarget(target, (out) => writeZip(content, out, options));
      return { ok: true, value: target.name };
    }
    // The engine deletes this temporary blob at its next start.
    const blob = toHex(crypto.getRandomValues(new Uint8Array(16)));
    await writeZip(content, streamTo(blobs, blob), options);
    const file = await blobs.asFile(blob);
    if (file === undefined) throw new Error('the ZIP file was deleted');
    return { ok: true, value: (await shareOrDownload(file, name)) ? name : undefined };
  } catch (cause) {
    return options.signal.aborted ? { ok: true, value: undefined } : saveFailed(cause);
  }
}

function streamTo(blobs: AppServices['blobs'], name: string): WritableStream<Uint8Array> {
  let offset = 0;
  return new WritableStream({
    async write(chunk) {
      await blobs.write(name, offset, chunk);
      offset += chunk.length;
    },
  });
}
