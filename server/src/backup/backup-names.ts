// Names the daily backups, such as rockpool-3f9a2c1b-2026-12-21.backup, and decides which backups are no longer needed.
// The hex digits are the beginning of the realm, so that clusters can share a folder, and a new cluster never replaces
// the backups of another.

const DAY_MS = 24 * 3600 * 1000;
const DAYS_KEPT = 7;
/** One backup is kept for the current week and for each of the four weeks before. */
const WEEKS_KEPT = 5;
const REALM_DIGITS = 8;
const NAME = /^rockpool-([0-9a-f]{8})-(\d{4}-\d\d-\d\d)\.backup(?:\.age)?(\.[0-9a-f]{12})?$/;

const PLAIN_NAME = /^rockpool-([0-9a-f]{8})-\d{4}-\d\d-\d\d(?:-\d{6})?\.backup$/;

export interface DailyBackup {
  readonly name: string;
  /** The number of days since 1970, in UTC. */
  readonly day: number;
  /** The file is a temporary file that was not finished, so it is not a usable backup. */
  readonly isDraft: boolean;
}

export function dayOf(timeMs: number): number {
  return Math.floor(timeMs / DAY_MS);
}

export function dailyName(realm: string, day: number, isEncrypted: boolean): string {
  const date = new Date(day * DAY_MS).toISOString().slice(0, 10);
  return `rockpool-${realm.slice(0, REALM_DIGITS)}-${date}.backup${isEncrypted ? '.age' : ''}`;
}

/** Adds the time of day to a daily backup's name. A file with such a name is never overwritten or pruned. */
export function permanentName(name: string, madeMs: number): string {
  const time = new Date(madeMs).toISOString().slice(11, 19).replaceAll(':', '');
  return name.replace('.backup', `-${time}.backup`);
}

/** Returns true if the name is that of an unencrypted backup of this realm, with or without the time of day. */
export function isPlainBackupOf(realm: string, name: string): boolean {
  return PLAIN_NAME.exec(name)?.[1] === realm.slice(0, REALM_DIGITS);
}

/** Returns true if the name is that of a finished backup of any realm, with or without the time of day. */
export function isBackupName(name: string): boolean {
  return PLAIN_NAME.test(name.replace(/\.age$/, ''));
}

/** Returns this realm's daily backups among the file names of a folder, newest first. */
export function dailyBackupsOf(realm: string, names: readonly string[]): readonly DailyBackup[] {
  const found = names.flatMap((name) => {
    const [, digits, date = '', draft] = NAME.exec(name) ?? [];
    const day = dayOf(Date.parse(date));
    const isOwn = digits === realm.slice(0, REALM_DIGITS) && !Number.isNaN(day);
    return isOwn ? [{ name, day, isDraft: draft !== undefined }] : [];
  });
  return found.sort((one, other) => other.day - one.day);
}

/**
 * Returns the backups that may be deleted once the backup of `today` exists. Retention counts backups, not days, so
 * that neither a long pause nor a wrong clock deletes the last good backups.
 */
export function outdated(backups: readonly DailyBackup[], today: number): readonly DailyBackup[] {
  const finished = backups.filter(({ isDraft }) => !isDraft);
  const weeks = new Map<number, DailyBackup>();
  for (const backup of finished) {
    const week = weekOf(backup.day);
    if (!weeks.has(week)) weeks.set(week, backup);
  }
  const kept = new Set([
    ...finished.slice(0, DAYS_KEPT),
    ...[...weeks.values()].slice(0, WEEKS_KEPT),
  ]);
  // Today's unfinished files are kept, because another node may still be writing them.
  return backups.filter((backup) => (backup.isDraft ? backup.day < today : !kept.has(backup)));
}

/** Weeks begin on Monday; 1970 began on a Thursday. */
function weekOf(day: number): number {
  return Math.floor((day + 3) / 7);
}
