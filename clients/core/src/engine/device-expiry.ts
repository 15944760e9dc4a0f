// Keeps this device signed in: renews its keys in time, tells the person if that fails, and ends the sign-in once the keys
// have expired.

import type { ErrorCode } from '@rockpool/protocol';
import { failed, failureText } from '../base/result.ts';
import type { Scope } from '../base/scope.ts';
import { rowKeys } from '../base/store/row-keys.ts';
import { joined, type Text } from '../base/text/wording.ts';
import type { Account } from '../identity/account.ts';
import { DEVICE_RENEWAL_MS } from '../identity/limits.ts';
import { hasOtherKind, renewDevice } from '../identity/renew-device.ts';
import { replaceExposedKeys } from '../identity/replace-exposed-keys.ts';
import { retireKeys } from '../identity/retired-keys.ts';
import { isTemporaryDevice } from '../identity/temporary-device.ts';
import type { EngineContext } from './context.ts';
import { DEVICE_EXPIRY_CHECK_MS, DEVICE_WARNING_MS } from './limits.ts';
import { say } from './texts.ts';

export interface DeviceExpiryHost extends EngineContext {
  /** Goes on with the new keys of this account. */
  replaceDevice(account: Account): Promise<void>;
  /** The keys have expired. */
  endSignIn(expired: Account): void;
}

export class DeviceExpiry {
  readonly #host: DeviceExpiryHost;
  readonly #scope: Scope;
  #running: Promise<void> | undefined;
  #cancel: () => void = () => {};
  /** Why the last renewal failed. */
  #refusal: ErrorCode | undefined;

  constructor(host: DeviceExpiryHost, scope: Scope) {
    this.#host = host;
    this.#scope = scope;
  }

  /** Called when this device is online, and from then on from time to time. */
  check(): Promise<void> {
    this.#running ??= this.#check().finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  /** Set when the keys expire soon and could not be renewed. */
  get warning(): Text | undefined {
    const account = this.#host.account();
    if (account === undefined) return undefined;
    const leftMs = account.expiry - this.#host.session.nowMs();
    if (leftMs > DEVICE_WARNING_MS || isTemporaryDevice(this.#host)) return undefined;
    const day = new Date(account.expiry).toISOString().slice(0, 10);
    const why =
      this.#refusal === undefined
        ? joined(say('unreached.message'), say('unreached.remedy'))
        : failureText(failed(this.#refusal));
    return joined(say(leftMs > 0 ? 'signInEnds' : 'signInEnded', { day }), why);
  }

  async #check(): Promise<void> {
    const { session, platform } = this.#host;
    this.#cancel();
    // The row is there if this device was stopped between getting new keys and ending the former ones.
    const isUnfinished = (await platform.store.get(rowKeys.formerKeys)) !== undefined;
    if (isUnfinished || platform.keys.isExposed || hasOtherKind(this.#host))
      await replaceExposedKeys(this.#host);
    if (this.#scope.isClosed) return;
    const account = this.#host.account();
    const leftMs =
      account === undefined ? Number.POSITIVE_INFINITY : account.expiry - session.nowMs();
    const isTemporary = isTemporaryDevice(this.#host);
    const pauseMs = isTemporary ? Math.max(1, leftMs) : DEVICE_EXPIRY_CHECK_MS;
    this.#cancel = this.#scope.after(pauseMs, () => {
      this.check().catch((cause) => this.#host.fail('Keys could not be renewed.', cause));
    });
    if (account === undefined || leftMs > DEVICE_RENEWAL_MS) return;
    // This device's own clock may be wrong, so only the servers' time ends a sign-in.
    if (leftMs <= 0 && session.hello !== undefined) return this.#host.endSignIn(account);
    if (isTemporary || platform.onlySends) return;
    const renewed = session.online ? await renewDevice(this.#host, account) : 'offline';
    if (renewed !== 'offline' && renewed.ok) {
      this.#refusal = undefined;
      await retireKeys(this.#host, account);
      await this.#host.replaceDevice(renewed.value);
    } else this.#refusal = renewed === 'offline' ? undefined : renewed.code;
    this.#host.changed();
  }
}
