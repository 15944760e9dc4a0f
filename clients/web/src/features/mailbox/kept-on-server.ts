// The page offers one setting for what the server stores of a pool. This module maps it to the engine's two switches,
// the mailbox and the pool backup.

import type { ActionResult, Me, PoolView, Rockpool } from '@rockpool/client-core';

/** `paused` means that the backup is on and the mailbox is off. Only the command line can set that state. */
export type ServerRetention = 'nothing' | 'paused' | 'delivery' | 'history';

type Pool = Pick<PoolView, 'id' | 'mailbox' | 'backup'>;

const SETTINGS = {
  nothing: { mailbox: false, backup: false },
  paused: { mailbox: false, backup: true },
  delivery: { mailbox: true, backup: false },
  history: { mailbox: true, backup: true },
} as const;

export function retentionOf({ mailbox, backup }: Pool): ServerRetention {
  if (backup?.isOn) return mailbox?.isOn ? 'history' : 'paused';
  return mailbox?.isOn ? 'delivery' : 'nothing';
}

/**
 * Returns the choices that these servers support, plus the current choice. For "My devices" no choice changes the
 * backup, because the setting that makes the account restorable on a new phone controls it.
 */
export function retentionChoices(
  offer: Me['mailbox'],
  now: ServerRetention = 'nothing',
  isOwn = false,
): readonly ServerRetention[] {
  const isPossible = (kept: ServerRetention) => {
    const { mailbox, backup } = SETTINGS[kept];
    if (mailbox && offer === undefined) return false;
    if (isOwn) return backup === SETTINGS[now].backup;
    return kept !== 'paused' && (!backup || offer?.hasBackup === true);
  };
  return (Object.keys(SETTINGS) as ServerRetention[]).filter(
    (kept) => kept === now || isPossible(kept),
  );
}

/** Returns what the server deletes after this change: the backup, the mailbox, both or neither. */
export function emptiedBy(now: ServerRetention, next: ServerRetention) {
  return (['backup', 'mailbox'] as const).filter(
    (box) => SETTINGS[now][box] && !SETTINGS[next][box],
  );
}

/**
 * The backup is changed before the mailbox. If the page closes between the two calls, the pool is then still in a state
 * that the page offers, and not in `paused`.
 */
export async function setKept(
  rockpool: Pick<Rockpool, 'setBackup' | 'setMailbox'>,
  pool: Pool,
  next: ServerRetention,
): Promise<ActionResult> {
  const [before, after] = [SETTINGS[retentionOf(pool)], SETTINGS[next]];
  if (before.backup !== after.backup) {
    const set = await rockpool.setBackup(pool.id, after.backup);
    // Turning the backup on turns the mailbox on too.
    if (!set.ok || after.backup || before.mailbox === after.mailbox) return set;
  }
  return rockpool.setMailbox(pool.id, after.mailbox);
}
