// Gives access to the directory of blobs in the origin private file system (OPFS).

import { BLOB_FOLDER } from './blob-messages.ts';
import { RESERVE_NAME } from './reserve.ts';

/** The handle is not cached, because it stops working when the browser loses its connection to the file system. */
export async function folder(): Promise<FileSystemDirectoryHandle> {
  const root = await navigator.storage.getDirectory();
  return root.getDirectoryHandle(BLOB_FOLDER, { create: true });
}

export async function blobNames(): Promise<readonly string[]> {
  const names: string[] = [];
  for await (const name of (await folder()).keys()) if (name !== RESERVE_NAME) names.push(name);
  return names;
}

export function ignoreMissing(cause: unknown): undefined {
  if (cause instanceof DOMException && cause.name === 'NotFoundError') return undefined;
  throw cause;
}
