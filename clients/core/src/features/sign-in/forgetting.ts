// [CLI-48] Detects a browser that keeps deleting its data. The browser cannot remember having done so, but the
// account's chain shows its repeated sign-ins.

import { findDevice, toHex } from '@rockpool/protocol';
import type { FeatureContext } from '../../engine/context.ts';
import { deviceRevocations } from '../../identity/chains/ended-devices.ts';
import { newestState } from '../../identity/chains/stored-chain.ts';
import { FORGETTING_DAYS_MIN, FORGETTING_WINDOW_DAYS } from './limits.ts';

const DAY_MS = 86_400_000;

export function browserKeepsDeletingData(engine: FeatureContext): boolean {
  const account = engine.account();
  const chain = account && engine.chains.user(account.user);
  const own = chain && findDevice(newestState(chain), account.device);
  if (!chain || own?.capability !== 'full' || !['browser', 'phone'].includes(own.keys.kind))
    return false;
  const { addedBy } = deviceRevocations(chain);
  const dayOf = (seq: number) => Math.floor((chain.entries[seq]?.time ?? 0) / DAY_MS);
  const days = newestState(chain)
    .devices.filter((it) => it.keys.kind === own.keys.kind && it.capability === 'full')
    .filter(({ id, addedSeq }) => addedSeq > 0 && !addedBy.has(toHex(id)))
    .map(({ addedSeq }) => dayOf(addedSeq))
    .filter((day) => day > dayOf(own.addedSeq) - FORGETTING_WINDOW_DAYS);
  return new Set(days).size >= FORGETTING_DAYS_MIN;
}
