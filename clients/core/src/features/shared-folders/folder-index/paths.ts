// Provides helpers for paths in a shared folder. Names are separated by `/`, and the folder itself is the empty path.

/** Matches the files that macOS, Windows, Linux desktops and office programs create in directories for their own use. */
const SYSTEM_FILES =
  /(?:^|\/)(?:\.DS_Store|\._[^/]*|\.Spotlight-V100|\.fseventsd|\.Trashes|\.Trash-\d+|lost\+found|(?:eh)?thumbs\.db|desktop\.ini|\$RECYCLE\.BIN|System Volume Information|~\$[^/]*|~[^/]*\.tmp|\.~lock\.[^/]*#)(?:\/|$)/i;
/**
 * Matches the settings, old versions, unfinished files and placeholders of Dropbox, Syncthing, Nextcloud, Google Drive
 * and iCloud.
 */
const SYNC_TOOL_FILES =
  /(?:^|\/)(?:\.dropbox(?:\.attr|\.cache)?|\.stfolder(?:\.removed-[^/]*)?|\.stignore|\.stversions|[.~]syncthing[.~][^/]*\.tmp|\.sync_[0-9a-f]+\.db(?:-shm|-wal)?|\.(?:next|own)cloudsync\.log|\.tmp\.drive(?:down|up)load|\.[^/]+\.icloud)(?:\/|$)/;

export function parentOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

export function childOf(parent: string, name: string): string {
  return parent === '' ? name : `${parent}/${name}`;
}

/** Returns the ancestors from the innermost outwards, without the shared folder itself. */
export function ancestorsOf(path: string): readonly string[] {
  const ancestors = [];
  for (let at = parentOf(path); at !== ''; at = parentOf(at)) ancestors.push(at);
  return ancestors;
}

export function isWithin(path: string, top: string): boolean {
  return top === '' || path === top || path.startsWith(`${top}/`);
}

export function isLitter(path: string): boolean {
  return SYSTEM_FILES.test(path) || SYNC_TOOL_FILES.test(path);
}
