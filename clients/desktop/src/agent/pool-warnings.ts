// What a person must know about the agent's pools and shared folders, for its output and for `rockpool status --agent`.

import type { ClientView, PoolView } from '@rockpool/client-core';
import { offeredRow, poolWith } from '../features/shared-folders/folder-facts.ts';
import { folderWarnings } from '../features/shared-folders/folder-warnings.ts';
import type { SharedFolders } from '../features/shared-folders/shared-folders.ts';
import { allPools } from './pool-facts.ts';

export interface PoolWarning {
  readonly pool: { readonly id: string; readonly name: string };
  readonly message: string;
  /** The cause is data of a newer version. */
  readonly needsUpdate: boolean;
}

export function poolWarnings(view: ClientView, folders: SharedFolders): readonly PoolWarning[] {
  return [...ofPools(view, folders), ...ofFolders(view, folders)];
}

function ofFolders(view: ClientView, folders: SharedFolders): readonly PoolWarning[] {
  return [...folders.joined.values()].flatMap((folder) => {
    const { pool } = offeredRow(view, { ...folder.settings, devices: [] });
    // At the start, a folder gets its pool a moment after the view does.
    const isOpening = () =>
      poolWith(view, pool.id) !== undefined || view.server.status !== 'online';
    if (!folder.hasPool && isOpening()) return [];
    return folderWarnings(folders, folder).map((message) => ({
      pool,
      message,
      needsUpdate: false,
    }));
  });
}

function ofPools(view: ClientView, folders: SharedFolders): readonly PoolWarning[] {
  return allPools(view).flatMap((it) => {
    const pool = { id: it.id, name: it === view.ownPool ? 'My devices' : it.name };
    const warnings = newerFolders(it, folders).map((message) => ({
      pool,
      message,
      needsUpdate: true,
    }));
    // A notice ends by itself, and comes with each new member.
    if (it.alarm === undefined || it.alarm.level === 'notice') return warnings;
    const { message, needsUpdate = false } = it.alarm;
    return [{ pool, message, needsUpdate }, ...warnings];
  });
}

export function warningInWords({ pool, message }: PoolWarning): string {
  return pool.name === '' ? message : `${pool.name}: ${message}`;
}

function newerFolders({ id }: PoolView, folders: SharedFolders): readonly string[] {
  const subjects = [...folders.joined.values()]
    .filter((folder) => folder.settings.pool === id && folders.hasNewerChanges(folder))
    .map(({ settings }) => `The shared folder ${settings.definition.name} has changes`);
  if (folders.hasNewerOffer(id)) subjects.push('A device offers a shared folder');
  return subjects.map(
    (it) => `${it} that this version cannot read. Update Rockpool on this device.`,
  );
}

/** Reports each warning when it begins. */
export class WarningReport {
  #reported = new Set<string>();

  update(warnings: readonly PoolWarning[]): readonly PoolWarning[] {
    const keyOf = ({ pool, message }: PoolWarning) => pool.id + message;
    const news = warnings.filter((warning) => !this.#reported.has(keyOf(warning)));
    this.#reported = new Set(warnings.map(keyOf));
    return news;
  }
}
