// Keeps the handles that Chromium gives for picked or dropped files. A handle lets the page read the file in place
// after a reload.

interface OpenPicker {
  showOpenFilePicker?(options: { readonly multiple: true }): Promise<FileSystemFileHandle[]>;
}

interface HandleItem {
  getAsFileSystemHandle?(): Promise<FileSystemHandle | null>;
}

const handles = new WeakMap<File, Promise<FileSystemHandle | null | undefined>>();

/** Must be called while the event that delivered `item` is being handled. */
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

/** Returns undefined if the browser cannot show its file picker at the moment, and an empty list if the person cancels. */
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
