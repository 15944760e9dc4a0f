// What the server keeps of a pool is one choice for people, and two settings for the engine and for programs.

import type { ActionResult, Me, PoolView, Rockpool } from '@rockpool/client-core';

/** `paused` is a backup without the mailbox, which commands can set. */
export type Kept = 'nothing' | 'paused' | 'delivery' | 'history';

type Pool = Pick<PoolView, 'id' | 'mailbox' | 'backup'>;

const SETTINGS = {
  nothing: { mailbox: false, backup: false },
  paused: { mailbox: false, backup: true },
  delivery: { mailbox: true, backup: false },
  history: { mailbox: true, backup: true },
} as const;

export function keptOf({ mailbox, backup }: Pool): Kept {
  if (backup?.isOn) return mailbox?.isOn ? 'history' : 'paused';
  return mailbox?.isOn ? 'delivery' : 'nothing';
}

/** What these servers can do, and what is set now. The backup of "My devices" belongs to the setting for a new phone. */
export function keptChoices(
  offer: Me['mailbox'],
  now: Kept = 'nothing',
  isOwn = false,
): readonly Kept[] {
  const isPossible = (kept: Kept) => {
    const { mailbox, backup } = SETTINGS[kept];
    if (mailbox && offer === undefined) return false;
    if (isOwn) return backup === SETTINGS[now].backup;
    return kept !== 'paused' && (!backup || offer?.hasBackup === true);
  };
  return (Object.keys(SETTINGS) as Kept[]).filter((kept) => kept === now || isPossible(kept));
}

/** The boxes whose content the server loses by this change. */
export function emptiedBy(now: Kept, next: Kept) {
  return (['backup', 'mailbox'] as const).filter(
    (box) => SETTINGS[now][box] && !SETTINGS[next][box],
  );
}

/** A page may stop between the two steps. The backup goes first, so that the pool is then at another of the choices. */
export async function setKept(
  rockpool: Pick<Rockpool, 'setBackup' | 'setMailbox'>,
  pool: Pool,
  next: Kept,
): Promise<ActionResult> {
  const [before, after] = [SETTINGS[keptOf(pool)], SETTINGS[next]];
  if (before.backup !== after.backup) {
    const set = await rockpool.setBackup(pool.id, after.backup);
    // Turning the backup on turns the mailbox on too.
    if (!set.ok || after.backup || before.mailbox === after.mailbox) return set;
  }
  return rockpool.setMailbox(pool.id, after.mailbox);
}
