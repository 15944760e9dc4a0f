// Verifies a backup, and counts the accounts and pools that a restore would bring back.

import { applicationRows, type VerifiedBackup, verifyBackup } from '@rockpool/cluster';
import { KEY_PREFIXES } from '../directory/keys.ts';

export interface BackupContents extends VerifiedBackup {
  readonly accounts: number;
  readonly pools: number;
}

/** Rejects as verifyBackup does. `onBytes` reports the bytes read so far. */
export async function readContents(
  source: AsyncIterable<Uint8Array>,
  onBytes?: (bytes: number) => void,
): Promise<BackupContents> {
  let [accounts, pools] = [0, 0];
  const verified = await verifyBackup(source, (part) => {
    onBytes?.(part.bytes);
    if (part.kind !== 'rows') return;
    for (const [[prefix]] of applicationRows(part.rows)) {
      if (prefix === KEY_PREFIXES.userState) accounts += 1;
      if (prefix === KEY_PREFIXES.poolState) pools += 1;
    }
  });
  return { ...verified, accounts, pools };
}

/** Returns a text such as "2 accounts, 1 pool". */
export function contentsText({
  accounts,
  pools,
}: Pick<BackupContents, 'accounts' | 'pools'>): string {
  return `${accounts} ${accounts === 1 ? 'account' : 'accounts'}, ${pools} ${pools === 1 ? 'pool' : 'pools'}`;
}
