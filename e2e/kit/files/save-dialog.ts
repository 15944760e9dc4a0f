// Takes the place of the system's save dialog, which no test can use: files are saved in the page's private storage.
import type { Page } from 'playwright-core';

interface Saving {
  showSaveFilePicker(options: { readonly suggestedName: string }): Promise<FileSystemFileHandle>;
  saved?: FileSystemFileHandle;
}

/** Until the next reload, the page saves files with this dialog instead of as downloads. */
export async function openSaveDialogs(page: Page): Promise<void> {
  await page.evaluate(() => {
    const saving = window as unknown as Saving;
    saving.showSaveFilePicker = async ({ suggestedName }) => {
      const root = await navigator.storage.getDirectory();
      const folder = await root.getDirectoryHandle('saved', { create: true });
      saving.saved = await folder.getFileHandle(suggestedName, { create: true });
      return saving.saved;
    };
  });
}

/** Tests cannot use the system's dialogs that give handles. Until the next reload, the page uses inputs instead. */
export async function useFileInputs(page: Page): Promise<void> {
  await page.evaluate(() => {
    Object.assign(window, { showOpenFilePicker: undefined, showDirectoryPicker: undefined });
  });
}

/** Waits until a file with this end of its name is saved completely, and returns its content. */
export async function savedFile(page: Page, nameEnd: string): Promise<Uint8Array<ArrayBuffer>> {
  const address = await page.evaluate(async (end) => {
    const saving = window as unknown as Saving;
    let file: File | undefined;
    const deadline = AbortSignal.timeout(60_000);
    // What is written appears only when the file is closed.
    while (!file?.name.endsWith(end) || file.size === 0) {
      deadline.throwIfAborted();
      await new Promise((resolve) => setTimeout(resolve, 50));
      file = await saving.saved?.getFile();
    }
    const reader = new FileReader();
    reader.readAsDataURL(file);
    await new Promise((resolve) => reader.addEventListener('load', resolve));
    return String(reader.result);
  }, nameEnd);
  return new Uint8Array(Buffer.from(address.slice(address.indexOf(',') + 1), 'base64'));
}
