// What a device has chosen for each shared folder that it has joined.

import { randomBytes } from 'node:crypto';
import type { StorePort } from '@rockpool/client-core';
import { encodeCbor } from '@rockpool/protocol';
import { type FolderDefinition, readAnnouncedFolders } from '@rockpool/protocol/live';

const PREFIX = 'shared-folders/';

export interface FolderSettings {
  /** Both in hex. */
  readonly id: string;
  readonly pool: string;
  readonly definition: FolderDefinition;
  readonly root: string;
  /** This device's number in version vectors. It is drawn at each joining. */
  readonly writer: number;
  readonly isReadOnly: boolean;
  /** The paths that are fetched with all below them. The empty path is everything. */
  readonly wanted: readonly string[];
  readonly binBytes: number;
  /** All files were gone, and the person has not yet said what that means. */
  readonly isEmptied: boolean;
  /** A copy of `.rockpool/ignore`, for when that vanishes together with the marker. */
  readonly ignoreRules?: string;
}

export function drawWriter(): number {
  return randomBytes(4).readUInt32BE();
}

export function settingsKey(id: string): string {
  return PREFIX + id;
}

export function saveSettings(store: StorePort, settings: FolderSettings): Promise<void> {
  const definition = Buffer.from(encodeCbor([settings.definition])).toString('base64');
  const row = Buffer.from(JSON.stringify({ ...settings, definition }));
  return store.write([[settingsKey(settings.id), row]]);
}

export async function loadSettings(store: StorePort): Promise<readonly FolderSettings[]> {
  return (await store.list(PREFIX)).map(([, row]) => {
    const stored = JSON.parse(Buffer.from(row).toString());
    const read = readAnnouncedFolders(Buffer.from(stored.definition, 'base64'));
    if (!read.ok) throw new Error(`a stored folder cannot be read: ${read.detail}`);
    return { ...stored, definition: read.value[0] };
  });
}
