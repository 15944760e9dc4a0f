// The names of the daily backups, such as rockpool-3f9a2c1b-2026-12-21.backup, and which of them are not needed any more. The
// hex digits are the beginning of the realm, so that clusters can share a folder, and a new one never replaces the backups of another.

const DAY_MS = 24 * 3600 * 1000;
const DAYS_KEPT = 7;
/** This week and the four before it. */
const WEEKS_KEPT = 5;
const REALM_DIGITS = 8;
const NAME = /^rockpool-([0-9a-f]{8})-(\d{4}-\d\d-\d\d)\.backup(?:\.age)?(\.[0-9a-f]{12})?$/;

const PLAIN_NAME = /^rockpool-([0-9a-f]{8})-\d{4}-\d\d-\d\d(?:-\d{6})?\.backup$/;

export interface DailyBackup {
  readonly name: string;
  /** Days since 1970, in UTC. */
  readonly day: number;
  /** It was not finished, so it is no backup. */
  readonly isDraft: boolean;
}

export function dayOf(timeMs: number): number {
  return Math.floor(timeMs / DAY_MS);
}

export function dailyName(realm: string, day: number, isEncrypted: boolean): string {
  const date = new Date(day * DAY_MS).toISOString().slice(0, 10);
  return `rockpool-${realm.slice(0, REALM_DIGITS)}-${date}.backup${isEncrypted ? '.age' : ''}`;
}

/** A name with the time of day, which no daily backup replaces or deletes. */
export function lastingName(name: string, madeMs: number): string {
  const time = new Date(madeMs).toISOString().slice(11, 19).replaceAll(':', '');
  return name.replace('.backup', `-${time}.backup`);
}

/** Whether this is a daily or lasting backup of this realm that is not encrypted. */
export function isPlainBackupOf(realm: string, name: string): boolean {
  return PLAIN_NAME.exec(name)?.[1] === realm.slice(0, REALM_DIGITS);
}

/** Whether this is a finished daily or lasting backup of any realm. */
export function isBackupName(name: string): boolean {
  return PLAIN_NAME.test(name.replace(/\.age$/, ''));
}

/** The daily backups of this realm among the names of a folder, newest first. */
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
 * What may be deleted once the backup of `today` exists. It counts backups, not days, so that neither a long pause nor a wrong clock
 * makes the last good ones disappear.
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
  // Another node may be writing a draft of today.
  return backups.filter((backup) => (backup.isDraft ? backup.day < today : !kept.has(backup)));
}

/** Weeks begin on Monday; 1970 began on a Thursday. */
function weekOf(day: number): number {
  return Math.floor((day + 3) / 7);
}
