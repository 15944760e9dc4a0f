// Wraps the browser's folder picker, `showDirectoryPicker`.

interface FolderPicker {
  showDirectoryPicker?(options: {
    readonly mode: 'read' | 'readwrite';
  }): Promise<FileSystemDirectoryHandle>;
}

export function canPickFolders(): boolean {
  return (window as FolderPicker).showDirectoryPicker !== undefined;
}

/** Resolves to undefined if the browser has no folder picker, or cannot show it at the moment. */
export async function pickFolder(
  mode: 'read' | 'readwrite',
): Promise<FileSystemDirectoryHandle | 'cancelled' | undefined> {
  try {
    return await (window as FolderPicker).showDirectoryPicker?.({ mode });
  } catch (cause) {
    return cause instanceof DOMException && cause.name === 'AbortError' ? 'cancelled' : undefined;
  }
}
