// Maps the single choice of what the server keeps of a pool to the two settings, mailbox and backup, that the engine
// and programs use.

import type { ActionResult, Me, PoolView, Rockpool } from '@rockpool/client-core';

/** `paused` means that the backup is on and the mailbox is off. Only commands can set that state. */
export type ServerRetention = 'nothing' | 'paused' | 'delivery' | 'history';

type Pool = Pick<PoolView, 'id' | 'mailbox' | 'backup'>;

const SETTINGS = {
  nothing: { mailbox: false, backup: false },
  paused: { mailbox: false, backup: true },
  delivery: { mailbox: true, backup: false },
  history: { mailbox: true, backup: true },
} as const;

export function keptOf({ mailbox, backup }: Pool): ServerRetention {
  if (backup?.isOn) return mailbox?.isOn ? 'history' : 'paused';
  return mailbox?.isOn ? 'delivery' : 'nothing';
}

/**
 * Returns the choices that these servers support, plus the current choice. For "My devices" the backup cannot be
 * changed here, because it belongs to the setting for restoring to a new phone.
 */
export function keptChoices(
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

/** Returns which of the backup and the mailbox the server empties because of this change. */
export function emptiedBy(now: ServerRetention, next: ServerRetention) {
  return (['backup', 'mailbox'] as const).filter(
    (box) => SETTINGS[now][box] && !SETTINGS[next][box],
  );
}

/**
 * The page may close between the two calls. The backup is changed first, so that the state in between is also one of
 * the choices.
 */
export async function setKept(
  rockpool: Pick<Rockpool, 'setBackup' | 'setMailbox'>,
  pool: Pool,
  next: ServerRetention,
): Promise<ActionResult> {
  const [before, after] = [SETTINGS[keptOf(pool)], SETTINGS[next]];
  if (before.backup !== after.backup) {
    const set = await rockpool.setBackup(pool.id, after.backup);
    // Turning the backup on turns the mailbox on too.
    if (!set.ok || after.backup || before.mailbox === after.mailbox) return set;
  }
  return rockpool.setMailbox(pool.id, after.mailbox);
}
