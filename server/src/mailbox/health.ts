// [STBY-2] Reports the problems that keep a reachable mailbox from doing its job.

import type { MailboxHealth } from '../observability/service-health.ts';
import type { Backups } from './backup/backups.ts';
import type { StoreKeeper } from './store-keeper.ts';

/** Backups refuse files from 90 % of their quota on, so the operator is warned earlier. */
const QUOTA_SHARE_MAX = 0.8;

export function healthOf(
  keeper: StoreKeeper,
  backups: Backups | undefined,
  quotaBytes = Infinity,
): MailboxHealth {
  const errors = [
    ['full', keeper.lacksSpaceFor('all')],
    ['cannotWrite', keeper.cannotWrite || backups?.cannotWrite === true],
    ['noFiles', keeper.lacksSpaceFor('files') || backups?.lacksSpace === true],
    ['noStore', backups?.isUp === false],
    ['quota', (backups?.usage.of('bytes') ?? 0) >= QUOTA_SHARE_MAX * quotaBytes],
  ] as const;
  const error = errors.find(([, applies]) => applies)?.[0];
  const damaged = keeper.damaged + (backups?.damaged ?? 0);
  return { ...(error && { trouble: error }), ...(damaged > 0 && { damaged }) };
}
