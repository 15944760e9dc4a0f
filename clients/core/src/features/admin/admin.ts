// Sends the requests of the administrators' page. No request is retried, because the page repeats its reads by itself
// and a person decides whether to repeat a change.

import {
  type AdminRequest,
  accountId,
  map,
  oneOf,
  text,
  toCleanLine,
  toHex,
} from '@rockpool/protocol';
import { ACCOUNT_LABEL_BYTES_MAX } from '@rockpool/protocol/limits';
import type { ActionResult } from '../../base/result.ts';
import { failed, failureFromRefusal, succeeded } from '../../base/result.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import type { Session } from '../../net/session/session.ts';
import type { Me } from '../../view/account.ts';
import type { AdminAnswer, admin } from './api.ts';

const LABELS = 'label';
const ACCOUNT_ID = /^[0-9a-f]{16}$/;
const labelSchema = map({ v: oneOf(1), label: text(ACCOUNT_LABEL_BYTES_MAX) });

export function start(engine: FeatureContext, { values }: SignIn): DevicePluginOf<typeof admin> {
  let shown: Pick<Me, 'accountLabels'> | undefined;
  const read = () => {
    const labels = values.keys(LABELS).flatMap((id) => {
      const value = values.get(LABELS, id, labelSchema);
      return value ? [[id, value.label] as const] : [];
    });
    return labels.length === 0 ? {} : { accountLabels: Object.fromEntries(labels) };
  };
  return {
    actions: {
      administer: (request) => administer(engine.session, request),
      accountNames: async () => succeeded(accountNames(engine)),
      labelAccount: async (id, typed) => {
        const value = { v: 1, label: toCleanLine(typed) };
        if (!ACCOUNT_ID.test(id) || labelSchema(value) !== undefined) return failed('ACTION_INPUT');
        await values.set(LABELS, id, value.label === '' ? undefined : value);
        return succeeded();
      },
    },
    me: () => {
      if (values.sections.has(LABELS)) shown ??= read();
      return shown ?? {};
    },
    onValuesChanged: (section) => {
      if (section === LABELS) shown = undefined;
    },
  };
}

function accountNames({ pools, chains }: FeatureContext): Record<string, string> {
  const names: Record<string, string> = {};
  for (const pool of pools.values()) {
    const { members = [] } = chains.pool(pool.ref)?.states.at(-1) ?? {};
    const ids = new Map(members.map(({ user }) => [toHex(user[1]), accountId(user)]));
    for (const { userId, name, hasInventedName, hasAlias } of pool.view().members) {
      const id = ids.get(userId);
      if (id !== undefined && !hasInventedName && !(hasAlias && id in names)) names[id] = name;
    }
  }
  return names;
}

async function administer(
  session: Session,
  request: AdminRequest,
): Promise<ActionResult<AdminAnswer>> {
  const connection = await session.connection('auth');
  if (connection === undefined) return failed('OFFLINE');
  const answer = await connection.request({ type: 'admin', request });
  if (answer === 'closed') return failed('OFFLINE');
  if (!answer.ok) return failureFromRefusal(answer);
  const frame = answer.value;
  if (frame.type === 'overview') return succeeded({ overview: frame.overview });
  if (frame.type === 'accountInvite')
    return succeeded({ invite: { link: frame.link, expiryMs: frame.expiry } });
  return succeeded(frame.type === 'accounts' ? { page: frame.page } : {});
}
