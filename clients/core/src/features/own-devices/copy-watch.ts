// [OWN-11] Detects that a copy of this device is running with the same keys. Nodes deliver a device's signals only to
// its newest socket, so an agent signals itself: the older copy misses its own signal, and the newer copy gets the
// other's. The check does not depend on the path, the machine or the address, so a device that has only moved raises no
// warning.

import { type Bytes, equalBytes } from '@rockpool/protocol';
import type { Scope } from '../../base/scope.ts';
import type { Text } from '../../base/text/wording.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { Account } from '../../identity/account.ts';
import { say } from './texts.ts';

export const COPY_WARNING = say('copyRuns');

const FIRST_ROUND_MS = 3_000;
/**
 * The checks are this far apart, because nodes close a dead socket within this time. Until then, if the nodes' clocks
 * differ, the dead socket may count as the newest and get the signal.
 */
const ROUND_MS = 30_000;
const MISSES_MIN = 2;
/** The warning ends after this many checks that find no copy of this device. */
const QUIET_ROUNDS = 3;
const MARK_BYTES = 16;

export class CopyWatch {
  readonly #engine: FeatureContext;
  readonly #scope: Scope;
  readonly #account: Account;
  /** The random token is not stored, so that each copy of the device has its own. */
  readonly #token: Bytes;
  #hasOwnSignalArrived = false;
  #misses = 0;
  #warnedRounds = 0;
  #cancel: (() => void) | undefined;

  constructor(engine: FeatureContext, scope: Scope, account: Account) {
    this.#engine = engine;
    this.#scope = scope;
    this.#account = account;
    this.#token = engine.platform.random.bytes(MARK_BYTES);
  }

  get warning(): Text | undefined {
    return this.#warnedRounds > 0 ? COPY_WARNING : undefined;
  }

  /**
   * Call this method when a node is reached. Browsers are not checked, because there are many of them and people rarely
   * copy a browser profile.
   */
  start(): void {
    const { deviceKind } = this.#engine.platform;
    const isAgent = deviceKind === 'desktop' || deviceKind === 'anchor';
    if (isAgent && this.#cancel === undefined) this.#roundAfter(FIRST_ROUND_MS);
  }

  /** Called for a signal whose sender has the id of this device. */
  onSignal(body: Bytes): void {
    if (equalBytes(body, this.#token)) this.#hasOwnSignalArrived = true;
    else this.#setWarnedRounds(QUIET_ROUNDS);
  }

  #roundAfter(delayMs: number): void {
    this.#cancel = this.#scope.after(delayMs, async () => {
      this.#misses = (await this.#isOwnSignalLost()) ? this.#misses + 1 : 0;
      this.#setWarnedRounds(this.#misses >= MISSES_MIN ? QUIET_ROUNDS : this.#warnedRounds - 1);
      if (this.#engine.session.online || this.#warnedRounds > 0) this.#roundAfter(ROUND_MS);
      else this.#cancel = undefined;
    });
  }

  /**
   * Resolves to whether this device's signal to itself was lost: the node accepted the signal and answered a later
   * request, but the signal has not come back.
   */
  async #isOwnSignalLost(): Promise<boolean> {
    const { user: pool, device: to } = this.#account;
    const connection = await this.#engine.session.connection('auth');
    if (connection === undefined) return false;
    this.#hasOwnSignalArrived = false;
    const sent = await connection.request({ type: 'signal', pool, to, body: this.#token });
    if (sent === 'closed' || !sent.ok || this.#hasOwnSignalArrived) return false;
    const pong = await connection.request({ type: 'ping' });
    return pong !== 'closed' && pong.ok && !this.#hasOwnSignalArrived;
  }

  #setWarnedRounds(rounds: number): void {
    const before = this.warning;
    this.#warnedRounds = Math.max(0, rounds);
    if (this.warning !== before) this.#engine.changed();
  }
}
