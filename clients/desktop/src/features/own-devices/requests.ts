// Defines the requests about the account and its devices.

import type { ClientView, DeviceView } from '@rockpool/client-core';
import { FULL_NAME_BYTES_MAX } from '@rockpool/protocol/limits';
import { map, oneOf } from '@rockpool/protocol/schema';
import { anyId, noInput, passOn, request, requestTable, typedText } from '../../agent/request.ts';
import { waitForView } from '../../agent/wait-for-view.ts';
import { AgentError } from '../../platform/agent-errors.ts';

export interface AccountSummary {
  readonly devices: readonly {
    readonly id: string;
    readonly name: string;
    readonly kind: DeviceView['kind'];
    readonly isThis: boolean;
    readonly online: boolean;
    readonly addedMs: number;
    readonly lastSeenMs?: number;
    /** This is the time at which the device's sign-in expired. The field is omitted if the sign-in is still valid. */
    readonly expiredMs?: number;
  }[];
  /** The strings are passkey ids. */
  readonly passkeys: readonly string[];
  /** This is the time at which the paper key was made. The field is omitted if the account has no paper key. */
  readonly paperKeyMs?: number;
}

export const DEVICES = requestTable({
  account: request(noInput, (_, { view }) => accountSummary(view)),
  renameDevice: passOn('renameDevice', ['name', typedText(FULL_NAME_BYTES_MAX)]),
  /**
   * Waits for a change that needs a passkey, which the person makes in the web client: either `device` is removed, or a
   * passkey or the paper key changes.
   */
  accountChange: request(
    map({ change: oneOf('device', 'passkeys') }, { device: anyId }),
    ({ change, device }, { rockpool, view, gone }) => {
      const before = accountSummary(view);
      const hasChanged = ({ devices, passkeys, paperKeyMs }: AccountSummary) =>
        change === 'device'
          ? !devices.some(({ id }) => id === device)
          : passkeys.join() !== before.passkeys.join() || paperKeyMs !== before.paperKeyMs;
      return waitForView(rockpool, gone, (current) => [accountSummary(current)].find(hasChanged));
    },
  ),
});

function accountSummary({ me }: ClientView): AccountSummary {
  if (me === undefined) throw new AgentError('AGENT_NOT_LINKED');
  const devices = [...me.devices, ...(me.expiredDevices ?? [])].map(
    ({ deviceId: id, name, kind, isThis, online, addedMs, lastSeenMs, isExpired, expiryMs }) => {
      return {
        id,
        name: name ?? kind,
        kind,
        isThis,
        online,
        addedMs,
        ...(lastSeenMs === undefined ? {} : { lastSeenMs }),
        ...(isExpired ? { expiredMs: expiryMs } : {}),
      };
    },
  );
  const { paperKeyMs } = me;
  const passkeys = me.passkeys.map(({ passkeyId }) => passkeyId);
  return { devices, passkeys, ...(paperKeyMs === undefined ? {} : { paperKeyMs }) };
}
