// Gives the engine and the features access to the mailbox and the backup of each open pool.

import { logOf } from '../base/log.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import type { PoolInstance } from '../pool/pool-instance.ts';
import type { Summary } from '../pool/sleep/summary.ts';
import { deviceOf } from '../records/logs/device-log.ts';
import { BackupInPool } from './backup/in-pool.ts';
import { CATCH_UP_MS, GATHER_MS } from './limits.ts';
import { MailboxInPool } from './mail/in-pool.ts';
import type { SleepingNamespaces } from './mail/sleeping-namespaces.ts';
import type { MailboxService } from './service.ts';

const all = new WeakMap<
  OpenPool,
  { readonly mail: MailboxInPool; readonly backup: BackupInPool }
>();

/** This must be called before the features add their plugins to the pool. */
export function addNamespaces(
  openPool: PoolInstance,
  {
    mailbox: service,
    sleepingNamespaces,
  }: { mailbox: MailboxService; sleepingNamespaces: SleepingNamespaces },
  memos: Summary['memos'] | undefined,
): void {
  const mail = new MailboxInPool(
    service,
    sleepingNamespaces,
    openPool,
    memos?.mailbox,
    () => backup.route,
  );
  const backup: BackupInPool = new BackupInPool(service, openPool, memos?.backup, mail);
  all.set(openPool, { mail, backup });
  openPool.addPlugin('mailbox namespace', mail);
  openPool.addPlugin('backup namespace', backup);
  // A passive pool, which is open only for something like a search, never reads the servers. Every pool starts out
  // passive, so the flag counts only once the pool is in the engine's `openPools`.
  openPool.keeping.hasUnreadNamespace = () =>
    openPool.isMember &&
    !(openPool.isPassive && openPool.deps.openPools.has(openPool.id)) &&
    hasUnreadNamespace(openPool);
}

export function namespacesOf(openPool: OpenPool) {
  const namespaces = all.get(openPool);
  if (namespaces === undefined) throw new Error('this pool has no namespaces');
  return namespaces;
}

/** Returns whether the servers may have records that this device has not read yet. */
export function hasUnreadNamespace(openPool: OpenPool): boolean {
  const { mail, backup } = namespacesOf(openPool);
  return mail.isBehind() || backup.lacksOlder;
}

/** Fetches the waiting records from the mailbox and the backup, and sends the backup's on/off switch if it has changed. */
export function readNamespaces(openPool: OpenPool): Promise<unknown> {
  const { mail, backup } = namespacesOf(openPool);
  return Promise.all([mail.catchUp(), backup.catchUp()]);
}

/**
 * [BOX-18] Fetches waiting records before a member or device is removed. The removal ends their logs at the length that
 * this device has, which invalidates later records. Nothing may block a removal, so this times out and never rejects.
 */
export function catchUp(openPool: OpenPool): Promise<unknown> {
  const { platform } = openPool.deps;
  const fetched = readNamespaces(openPool).catch(
    logOf(platform, 'pool').warning('Waiting records were not fetched before a removal.'),
  );
  return new Promise((resolve) => {
    // The platform's clock is used, because a timer of the pool's scope would never fire if the pool closed.
    const cancel = platform.clock.after(CATCH_UP_MS, () => resolve(undefined));
    void fetched.finally(cancel).then(resolve);
  });
}

/**
 * Waits for pending uploads before this person leaves the pool, because only members can upload. Gives up after
 * CATCH_UP_MS, and never rejects.
 */
export async function untilUploaded(openPool: OpenPool): Promise<void> {
  const { clock } = openPool.deps.platform;
  for (let waitedMs = 0; waitedMs < CATCH_UP_MS; waitedMs += GATHER_MS) {
    await new Promise<void>((resolve) => clock.after(GATHER_MS, resolve));
    if (Object.values(namespacesOf(openPool)).every((namespace) => namespace.hasUnsent() === false))
      return;
  }
}

/**
 * [POOL-15] Returns whether other devices may have records of `device` (hex) that this device lacks. That is so if such
 * records are known to exist, or if some device has not been heard from.
 */
export function mayLackRecords(openPool: PoolInstance, device: string): boolean {
  const { logs, entries, peers, members, deps } = openPool;
  const { mail, backup } = namespacesOf(openPool);
  const isShort = entries.holders
    .lengthsElsewhere(device)
    .some(([key, length]) => length > (logs.log(key)?.length ?? 0));
  const hasGap = logs.logsWithLoose().some((key) => deviceOf(key) === device);
  const [inMail, inBackup] = [mail.hasMoreOf(device), backup.hasMoreOf(device)];
  if (isShort || hasGap || inMail || inBackup) return true;
  const isAlone = members.devicesInUse(deps.session.nowMs()) <= 1;
  const hasHeardAll = peers.met.size > 0 && openPool.view().unheard === undefined;
  return !(isAlone || hasHeardAll || inMail === false);
}
