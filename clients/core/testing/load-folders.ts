// Loads folders of `src` in advance, because virtual time would run on while the product waits for a file of its code.

import { readdirSync } from 'node:fs';

export async function loadFolders(...names: readonly string[]): Promise<void> {
  for (const name of names) {
    const folder = new URL(`../src/${name}/`, import.meta.url);
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
    for (const file of files) if (file.endsWith('.ts')) await import(new URL(file, folder).href);
  }
}
