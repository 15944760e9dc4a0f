// Copies text to the clipboard.

/** Returns false if the browser refuses, as browsers embedded in other apps do. */
export async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return false;
  }
}
