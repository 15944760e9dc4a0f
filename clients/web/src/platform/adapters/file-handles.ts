// Chromium gives a handle for a picked or dropped file, with which it can be read in place after a reload.

interface OpenPicker {
  showOpenFilePicker?(options: { readonly multiple: true }): Promise<FileSystemFileHandle[]>;
}

interface HandleItem {
  getAsFileSystemHandle?(): Promise<FileSystemHandle | null>;
}

const handles = new WeakMap<File, Promise<FileSystemHandle | null | undefined>>();

/** Must be called during the event. */
export function keepHandle(file: File, item: DataTransferItem): void {
  // Without a handle the file is copied, as in browsers that give none.
  const handle = (item as HandleItem).getAsFileSystemHandle?.().catch(() => undefined);
  if (handle !== undefined) handles.set(file, handle);
}

export async function handleOf(file: File): Promise<FileSystemFileHandle | undefined> {
  const handle = await handles.get(file);
  return handle?.kind === 'file' ? (handle as FileSystemFileHandle) : undefined;
}

export function canPickHandles(): boolean {
  return (window as OpenPicker).showOpenFilePicker !== undefined;
}

/** Undefined if the browser cannot ask this way now. */
export async function pickFiles(): Promise<readonly File[] | undefined> {
  try {
    const picked = (await (window as OpenPicker).showOpenFilePicker?.({ multiple: true })) ?? [];
    return await Promise.all(
      picked.map(async (handle) => {
        const file = await handle.getFile();
        handles.set(file, Promise.resolve(handle));
        return file;
      }),
    );
  } catch (cause) {
    return cause instanceof DOMException && cause.name === 'AbortError' ? [] : undefined;
  }
}
