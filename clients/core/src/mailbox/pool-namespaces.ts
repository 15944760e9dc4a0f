// The mailbox and the backup of one open pool, as the engine and the features see them.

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

/** Must be called before the room gets the parts of features. */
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
  openPool.addPlugin('box of mail', mail);
  openPool.addPlugin('box of the backup', backup);
  // A passive room reads no box. Whether a room is passive is decided only when the engine lists it.
  openPool.keeping.hasUnreadNamespace = () =>
    openPool.isMember &&
    !(openPool.isPassive && openPool.deps.openPools.has(openPool.id)) &&
    hasUnreadNamespace(openPool);
}

export function namespacesOf(openPool: OpenPool) {
  const namespaces = all.get(openPool);
  if (namespaces === undefined) throw new Error('this room has no boxes');
  return namespaces;
}

/** Whether records may wait on the servers that this device has yet to read. */
export function hasUnreadNamespace(openPool: OpenPool): boolean {
  const { mail, backup } = namespacesOf(openPool);
  return mail.isBehind() || backup.lacksOlder;
}

/** Fetches them, and sends a changed switch of the backup. */
export function readNamespaces(openPool: OpenPool): Promise<unknown> {
  const { mail, backup } = namespacesOf(openPool);
  return Promise.all([mail.catchUp(), backup.catchUp()]);
}

/**
 * [BOX-18] Whoever ends a log first fetches what its author has left. Otherwise those records would count for nobody. A removal
 * protects people, so this never takes long, and never fails.
 */
export function catchUp(openPool: OpenPool): Promise<unknown> {
  const { platform } = openPool.deps;
  const fetched = readNamespaces(openPool).catch(
    logOf(platform, 'pool').warning('Waiting records were not fetched before a removal.'),
  );
  return new Promise((resolve) => {
    // The scope's timer would never end the wait if the room closed.
    const cancel = platform.clock.after(CATCH_UP_MS, () => resolve(undefined));
    void fetched.finally(cancel).then(resolve);
  });
}

/** Whoever leaves can upload nothing afterwards. Like `catchUp`, this never takes long, and never fails. */
export async function untilUploaded(openPool: OpenPool): Promise<void> {
  const { clock } = openPool.deps.platform;
  for (let waitedMs = 0; waitedMs < CATCH_UP_MS; waitedMs += GATHER_MS) {
    await new Promise<void>((resolve) => clock.after(GATHER_MS, resolve));
    if (Object.values(namespacesOf(openPool)).every((namespace) => namespace.hasUnsent() === false))
      return;
  }
}

/** [POOL-15] Whether others may have records of a device (hex) that are not here: some are known, or somebody was not heard. */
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
