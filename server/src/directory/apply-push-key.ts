// Replaces the row of the push key, unless another node has changed it since the submitter read it.

import { accept } from '@rockpool/protocol';
import { refuseClusterVersion } from './apply-account.ts';
import type { CommandOf } from './commands.ts';
import { encodeEvent } from './events.ts';
import { PUSH_KEY_KEY, RESTORED_PUSH_KEYS_KEY } from './keys.ts';
import { type Handler, refusedAs } from './outcome.ts';
import { META_SLOT } from './ports.ts';
import { pushKeyRow } from './push-key-row.ts';

export const PUSH_CLUSTER_VERSION = 2;
export const PUSH_RENEWAL_CLUSTER_VERSION = 4;

export const setPushKey: Handler<CommandOf<'setPushKey'>> = {
  slotOf: () => accept(META_SLOT),
  reads: () => [PUSH_KEY_KEY],
  apply(rows, { version, hash, nodes }, { ruleVersion }) {
    if (ruleVersion < PUSH_CLUSTER_VERSION) return refuseClusterVersion(ruleVersion);
    const row = rows(PUSH_KEY_KEY);
    if (version !== (row === undefined ? 0 : pushKeyRow.decode(row).version) + 1)
      return refusedAs('CHAIN_CONFLICT', 'the push key was changed meanwhile');
    return {
      reply: { ok: true },
      writes: [{ key: PUSH_KEY_KEY, value: pushKeyRow.encode({ version, hash, nodes }) }],
      events: [encodeEvent({ event: 'pushKeyChanged' })],
    };
  },
};

export const renewPushKey: Handler<CommandOf<'renewPushKey'>> = {
  slotOf: () => accept(META_SLOT),
  reads: () => [PUSH_KEY_KEY],
  apply(rows, command, context) {
    if (context.ruleVersion < PUSH_RENEWAL_CLUSTER_VERSION)
      return refuseClusterVersion(context.ruleVersion);
    const set = setPushKey.apply(rows, { ...command, kind: 'setPushKey' }, context);
    if (!set.reply.ok) return set;
    return { ...set, writes: [...set.writes, { key: RESTORED_PUSH_KEYS_KEY, value: null }] };
  },
};
