// Handles the operator's request to finish an upgrade.

import { ClusterError, NodeError } from '@rockpool/cluster';
import type { Upgrade } from '../upgrade.ts';
import type { ControlAnswer } from './control-messages.ts';

export async function finishUpgrade(upgrade: Pick<Upgrade, 'finish'>): Promise<ControlAnswer> {
  try {
    await upgrade.finish();
    return { ok: true, value: {} };
  } catch (error) {
    if (!(error instanceof NodeError || error instanceof ClusterError)) throw error;
    return { ok: false, code: error.code, detail: error.message };
  }
}
