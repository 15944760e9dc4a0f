// Keeps this device signed in: extends the sign-in in time, tells the person if extending fails, and ends the sign-in
// once the keys have expired.

import {
  type Bytes,
  DEVICE_EXTENSION_MAX_MS,
  type ErrorCode,
  EXPIRY_MARGIN_MS,
  encodeCbor,
  findDevice,
  type Result,
  refuse,
  toHex,
  type UserState,
} from '@rockpool/protocol';
import { failed, failureText } from '../base/result.ts';
import type { Scope } from '../base/scope.ts';
import { rowKeys } from '../base/store/row-keys.ts';
import { joined, type Text } from '../base/text/wording.ts';
import type { Account } from '../identity/account.ts';
import { accountHistory } from '../identity/chains/account-history.ts';
import { newestState } from '../identity/chains/stored-chain.ts';
import { DEVICE_RENEWAL_MS } from '../identity/limits.ts';
import { hasDeviceKindChanged, renewDevice } from '../identity/renew-device.ts';
import { replaceExposedKeys } from '../identity/replace-exposed-keys.ts';
import { loadRetiredKeys, retireKeys } from '../identity/retired-keys.ts';
import { expiryOf } from '../identity/stored-account.ts';
import {
  type Submitted,
  signStatement,
  submitUserChainEntry,
} from '../identity/submit-chain-entry.ts';
import { isTemporaryDevice } from '../identity/temporary-device.ts';
import type { EngineContext } from './context.ts';
import {
  DEVICE_EXPIRY_CHECK_MS,
  DEVICE_WARNING_MS,
  EXTEND_BEFORE_EXPIRY_MS,
  EXTENSION_AGE_MIN_MS,
} from './limits.ts';
import { say } from './texts.ts';

export interface DeviceExpiryDeps extends EngineContext {
  /** Switches the device over to the new keys in `account`. */
  replaceDevice(account: Account): Promise<void>;
  /** Is called when the device's keys have expired. */
  endSignIn(expired: Account): void;
}

export class DeviceExpiry {
  readonly #deps: DeviceExpiryDeps;
  readonly #scope: Scope;
  #running: Promise<void> | undefined;
  #cancel: () => void = () => {};
  /** This code says why the last extension failed. */
  #refusal: ErrorCode | undefined;

  constructor(deps: DeviceExpiryDeps, scope: Scope) {
    this.#deps = deps;
    this.#scope = scope;
  }

  /** Is called when this device comes online, and periodically from then on. */
  check(): Promise<void> {
    this.#running ??= this.#check().finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  /** Returns a warning if the keys expire soon and could not be extended. */
  get warning(): Text | undefined {
    const account = this.#deps.account();
    if (account === undefined) return undefined;
    const leftMs = this.#leftMs(account);
    if (leftMs > DEVICE_WARNING_MS || isTemporaryDevice(this.#deps)) return undefined;
    const day = new Date(expiryOf(this.#deps.chains, account)).toISOString().slice(0, 10);
    const why =
      this.#refusal === undefined
        ? joined(say('unreached.message'), say('unreached.remedy'))
        : failureText(failed(this.#refusal));
    return joined(say(leftMs > 0 ? 'signInEnds' : 'signInEnded', { day }), why);
  }

  async #check(): Promise<void> {
    const { session, platform } = this.#deps;
    this.#cancel();
    // The `formerKeys` row exists if this device was stopped between getting new keys and revoking the former keys.
    const isUnfinished = (await platform.store.get(rowKeys.formerKeys)) !== undefined;
    if (isUnfinished || platform.keys.isExposed || hasDeviceKindChanged(this.#deps))
      await replaceExposedKeys(this.#deps);
    if (this.#scope.isClosed) return;
    const account = this.#deps.account();
    const isTemporary = isTemporaryDevice(this.#deps);
    const pauseMs =
      account && isTemporary ? Math.max(1, this.#leftMs(account)) : DEVICE_EXPIRY_CHECK_MS;
    this.#cancel = this.#scope.after(pauseMs, () => {
      this.check().catch((cause) => this.#deps.fail('The sign-in could not be extended.', cause));
    });
    if (account === undefined) return;
    if (!isTemporary && !platform.onlySends && (await this.#isExtensionDue(account))) {
      const kept = session.online ? await this.#keepSignedIn(account) : 'offline';
      this.#refusal = kept === 'offline' || kept.ok ? undefined : kept.code;
      this.#deps.changed();
    }
    if (this.#scope.isClosed || this.#deps.account() !== account) return;
    // This device's own clock may be wrong, so only the servers' time ends a sign-in.
    if (this.#leftMs(account) <= 0 && session.hello !== undefined) this.#deps.endSignIn(account);
  }

  #leftMs(account: Account): number {
    return expiryOf(this.#deps.chains, account) - this.#deps.session.nowMs();
  }

  async #isExtensionDue(account: Account): Promise<boolean> {
    const { chains, session, platform } = this.#deps;
    const chain = chains.user(account.user);
    const entry = chain && findDevice(newestState(chain), account.device);
    if (entry === undefined || this.#leftMs(account) >= EXTEND_BEFORE_EXPIRY_MS) return false;
    const addedMs = chain?.entries[entry.addedSeq]?.time ?? 0;
    if (session.nowMs() - addedMs >= EXTENSION_AGE_MIN_MS) return true;
    // New keys normally wait EXTENSION_AGE_MIN_MS before they are extended. The wait is skipped if this device's former
    // keys were extended, because the device may not run again for a long time.
    const former = await loadRetiredKeys(platform.store);
    return !!chain && !!former && accountHistory(chain).extendedMs.has(toHex(former.device));
  }

  /**
   * [CLI-49] Extends the expiry of the current keys. Renewing, which replaces the keys, is the last resort shortly
   * before they expire: it is used if the cluster is too old to extend keys, or if a renewal has already begun.
   */
  async #keepSignedIn(account: Account): Promise<Submitted> {
    const isLate = this.#leftMs(account) <= DEVICE_RENEWAL_MS;
    const isBegun = (await this.#deps.platform.store.get(rowKeys.renewal)) !== undefined;
    if (isLate && (isBegun || this.#isRenewed(account))) {
      const renewed = await this.#renew(account);
      if (renewed === 'offline' || renewed.ok || this.#isRenewed(account)) return renewed;
    }
    const extended = await this.#extend(account);
    const isBarred = extended !== 'offline' && !extended.ok && extended.code === 'CHAIN_LEVEL';
    return isLate && isBarred ? this.#renew(account) : extended;
  }

  async #renew(account: Account): Promise<Submitted> {
    const renewed = await renewDevice(this.#deps, account);
    if (renewed === 'offline' || !renewed.ok) return renewed;
    await retireKeys(this.#deps, account);
    await this.#deps.replaceDevice(renewed.value);
    return { ok: true, value: undefined };
  }

  /**
   * Returns whether the chain says that this device's keys were renewed. If so, this store is a backup from before the
   * renewal, and the logs of its keys are closed.
   */
  #isRenewed({ user, device }: Account): boolean {
    const chain = this.#deps.chains.user(user);
    return chain !== undefined && accountHistory(chain).renewed.has(toHex(device));
  }

  #extend(account: Account): Promise<Submitted> {
    const build = async ({ ref: user, seq, head: prev }: UserState): Promise<Result<Bytes>> => {
      if (this.#leftMs(account) >= EXTEND_BEFORE_EXPIRY_MS || this.#isRenewed(account))
        return refuse('CHAIN_USED', 'the keys were extended or renewed already');
      const time = this.#deps.session.nowMs();
      const expiry = time + DEVICE_EXTENSION_MAX_MS - EXPIRY_MARGIN_MS;
      const place = { v: 1, kind: 'device.extend', user, seq: seq + 1, prev, time };
      const chainEntry = encodeCbor({ ...place, device: account.device, expiry });
      return { ok: true, value: await signStatement(this.#deps, chainEntry) };
    };
    // CHAIN_LEVEL means that the cluster version is too low. It is not retried, because that would delay every
    // catch-up. Nodes ask clients to reconnect once the version has risen, and the extension is tried again then.
    return submitUserChainEntry(this.#deps, build, 'CHAIN_LEVEL');
  }
}
