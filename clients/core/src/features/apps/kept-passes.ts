// [APP-30] [APP-31] Stores the app passes that this device has signed, and revokes them.

import {
  decodeCbor,
  encodeCbor,
  equalBytes,
  map,
  oneOf,
  type SchemaType,
  toHex,
  uint,
} from '@rockpool/protocol';
import {
  type AppPass,
  appPassId,
  appPassSchema,
  PROGRAM_ORIGIN,
  validateAppPass,
} from '@rockpool/protocol/app';
import { logOf } from '../../base/log.ts';
import { type ActionResult, failureFromRefusal, succeeded } from '../../base/result.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import { newestState } from '../../identity/chains/stored-chain.ts';
import { revokeRetiredKeys } from '../../identity/sign-out.ts';
import type { Id } from '../../view/entries.ts';
import { type AppPassView, failed } from './api.ts';
import { APP_END_RETRY_MS } from './limits.ts';

const ROW_BYTES_MAX = 2048;
const rowSchema = map({ v: oneOf(1), pass: appPassSchema, ms: uint(), isEnding: oneOf(0, 1) });
type Row = SchemaType<typeof rowSchema>;

export class StoredPasses {
  readonly #engine: FeatureContext;
  readonly #scope: SignIn['scope'];
  readonly #prefix: string;
  readonly #rows = new Map<Id, Row>();
  #cancelRetry: (() => void) | undefined;

  constructor(engine: FeatureContext, { account, scope }: SignIn) {
    this.#engine = engine;
    this.#scope = scope;
    this.#prefix = rowKeys.appPasses(account.user[1]);
  }

  async load(): Promise<void> {
    const { platform } = this.#engine;
    for (const [key, row] of await platform.store.list(this.#prefix)) {
      const read = decodeCbor(row, rowSchema, ROW_BYTES_MAX);
      if (read.ok) this.#rows.set(key.slice(this.#prefix.length), read.value);
      else logOf(platform, 'apps').error('A stored app pass is damaged.', read.code);
    }
  }

  list(): AppPassView[] {
    return [...this.#rows]
      .filter(([, { pass }]) => !this.#hasEnded(pass))
      .map(([id, row]) => viewOf(id, row))
      .sort((a, b) => b.madeMs - a.madeMs);
  }

  async keep(pass: AppPass): Promise<AppPassView> {
    const id = toHex(appPassId(pass));
    const row = { v: 1, pass, ms: Math.floor(this.#engine.session.nowMs()), isEnding: 0 } as const;
    await this.#store(id, row);
    return viewOf(id, row);
  }

  async end(id: Id): Promise<ActionResult> {
    const row = this.#rows.get(id);
    if (row === undefined) return succeeded();
    if (!row.isEnding) await this.#store(id, { ...row, isEnding: 1 });
    const answer = await this.#requestRevocation(row.pass);
    if (answer !== 'offline' && answer.ok) {
      await this.#store(id, undefined);
      return succeeded();
    }
    this.#cancelRetry?.();
    this.#cancelRetry = this.#scope.after(APP_END_RETRY_MS, () => this.catchUp());
    return answer === 'offline' ? failed('APP_END_WAITS') : failureFromRefusal(answer);
  }

  /**
   * Sends pending revocations and forgets expired passes. Does nothing while offline, because only an online device
   * knows the servers' time.
   */
  catchUp(): void {
    const { session, platform } = this.#engine;
    if (!session.online) return;
    const work = async () => {
      for (const [id, { pass, isEnding }] of [...this.#rows]) {
        if (this.#scope.isClosed) return;
        if (pass.expiry <= session.nowMs()) await this.#store(id, undefined);
        else if (isEnding) await this.end(id);
      }
    };
    logOf(platform, 'apps').spawn(work(), 'App passes are ended later.');
  }

  #requestRevocation(pass: AppPass) {
    const engine = this.#engine;
    const account = engine.account();
    // A node accepts a revocation only from the keys that signed the pass. If this device has renewed its keys since,
    // it revokes the old keys instead, which invalidates all passes that they signed.
    if (account && !equalBytes(pass.device, account.device)) return revokeRetiredKeys(engine);
    const { expiry } = pass;
    return engine.session.request({ type: 'endAppPass', pass: appPassId(pass), expiry });
  }

  #hasEnded(pass: AppPass): boolean {
    const { chains, session } = this.#engine;
    const [pool, user] = [chains.pool(pass.pool), chains.user(pass.user)];
    if (pool === undefined || user === undefined) return true;
    const states = { realm: pass.realm, pool: newestState(pool), user: newestState(user) };
    const judged = validateAppPass(pass, states, session.nowMs());
    // APP_PASS_INVALID does not prove that the pass has ended: it can also result from this device's clock being slow.
    return !judged.ok && judged.code !== 'APP_PASS_INVALID';
  }

  async #store(id: Id, row: Row | undefined): Promise<void> {
    await this.#engine.writer.put(this.#prefix + id, row && encodeCbor(row));
    if (row === undefined) this.#rows.delete(id);
    else this.#rows.set(id, row);
    this.#engine.changed();
  }
}

function viewOf(id: Id, { pass, ms, isEnding }: Row): AppPassView {
  return {
    id,
    poolId: toHex(pass.pool[1]),
    ...(pass.origin !== PROGRAM_ORIGIN && { origin: pass.origin }),
    madeMs: ms,
    expiryMs: pass.expiry,
    ...(isEnding === 1 && { isEnding: true }),
  };
}
