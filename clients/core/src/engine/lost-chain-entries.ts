// Detects that the servers lack chain entries that this device has. Outside the grace period in which restored servers
// collect such entries, this means that their data was rolled back to an older copy. The device offers the missing
// entries to the servers, and keeps its own chains whatever they answer.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { findDevice, type Ref, toHex } from '@rockpool/protocol';
import { isNewAccount } from '../identity/chains/placeholder.ts';
import { offerLostChainEntries, type RestoredChain } from '../identity/chains/restore-chains.ts';
import { newestState } from '../identity/chains/stored-chain.ts';
import { isTransient } from '../net/session/next-try.ts';
import type { Ask } from '../net/session/node-request.ts';
import type { WhyUnknown } from '../net/session/refusals.ts';
import type { EngineContext } from './context.ts';
import type { AttemptResult, Retries } from './retries.ts';

/**
 * The missing chain entries are offered to the servers again at this interval. The device must poll, because it is not
 * told when a grace period ends, or when another node has received the entries.
 */
const REOFFER_INTERVAL_MS = 5 * 60_000;

export class LostChainEntries {
  readonly #engine: EngineContext;
  readonly #retries: Retries;
  /**
   * The map has the chains that differed from the servers' copy and are not yet known to be complete there. Its keys
   * are chain ids in hex.
   */
  readonly #unresolved = new Map<string, RestoredChain & { readonly isLacking?: boolean }>();
  /** `ids` has the ids (in hex) of the chains that were checked since the session received `hello`. */
  #checked = { hello: undefined as unknown, ids: new Set<string>() };
  readonly #queue = new SerialQueue();
  #shownUnknownMs = Number.NEGATIVE_INFINITY;

  constructor(engine: EngineContext, retries: Retries) {
    this.#engine = engine;
    this.#retries = retries;
  }

  /** Checks each chain that differs from the servers' copy, once per socket. Call this method after reading chains. */
  check(): Promise<void> {
    return this.#retries.run('lost', () => this.#queue.run(() => this.#check()));
  }

  /** Called when a node reports that the chain has grown. */
  async onChanged([, id]: Ref): Promise<void> {
    if (this.#unresolved.has(toHex(id)) && this.#checked.ids.delete(toHex(id))) await this.check();
  }

  async #check(): Promise<AttemptResult> {
    const { chains, session } = this.#engine;
    const { hello } = session;
    if (this.#checked.hello !== hello) this.#checked = { hello, ids: new Set() };
    const { ids } = this.#checked;
    for (const chain of chains.differingChains()) {
      const id = toHex(chain.ref[1]);
      if (!ids.has(id) && !this.#unresolved.has(id)) this.#unresolved.set(id, chain);
    }
    const due = [...this.#unresolved].filter(([id]) => !ids.has(id));
    // Pool chains are checked twice, because a pool's chain entry may cite an entry of its author's chain that is
    // restored only after the first pass.
    const pools = due.filter(([, { name }]) => name === 'pool');
    const isInGrace = (hello?.grace ?? 0) > session.nowMs();
    for (const [id, chain] of [...due, ...(pools.length < due.length ? pools : [])]) {
      if (!this.#unresolved.has(id)) continue;
      const isLacking = !isInGrace && (await this.#isLacking(chain));
      if (typeof isLacking !== 'boolean') return isLacking;
      ids.add(id);
      if (isLacking || isInGrace) this.#unresolved.set(id, { ...chain, isLacking });
      else this.#unresolved.delete(id);
    }
    session.setBehind([...this.#unresolved.values()].some(({ isLacking }) => isLacking));
    if (due.length === 0 || this.#unresolved.size === 0) return undefined;
    const again = async () => {
      for (const id of this.#unresolved.keys()) ids.delete(id);
      await this.check();
      return undefined;
    };
    if (session.online) this.#retries.runLater('lost/again', again, REOFFER_INTERVAL_MS);
    return undefined;
  }

  /** Resolves to whether the servers still lack entries of the chain, or to the refusal if they could not answer. */
  async #isLacking(chain: RestoredChain): Promise<boolean | AttemptResult> {
    const { chains, session, platform } = this.#engine;
    const { name, ref } = chain;
    let refused: AttemptResult;
    const ask: Ask = async (request) => {
      // A node may lag behind the others, unless it is asked for a fresh read.
      const fresh = request.type === 'fetch' ? ({ ...request, fresh: 1 } as const) : request;
      const answer = session.online ? await session.request(fresh) : 'offline';
      if (answer === 'offline' || (!answer.ok && isTransient(answer.code))) refused = answer;
      return answer;
    };
    const isDenied = await offerLostChainEntries({ chains, ask, clock: platform.clock }, chain);
    // A fork raises its own alarm, and no grace period can merge the two histories.
    if (chains.isForked(name, ref)) return refused ?? false;
    await (name === 'user' ? chains.refreshUser(ref, ask) : chains.refreshPool(ref, ask));
    const head = chains.serverHead(name, ref);
    return refused ?? (head === 'unknown' ? isDenied : head !== undefined);
  }

  /**
   * [CLI-31] Finds out whether the servers reject this device because it was revoked, or because they have lost its
   * data. The error is the same, so the device offers the chain entry that added it, which the servers still have only
   * in the first case. Resolves to undefined if their answer is inconclusive.
   */
  async whyUnknown(ask: Ask): Promise<WhyUnknown | undefined> {
    const { chains, platform } = this.#engine;
    const account = this.#engine.account();
    const chain = account && chains.user(account.user);
    const entry = chain && findDevice(newestState(chain), account.device);
    const chainEntry = entry && chain.entries[entry.addedSeq];
    if (chainEntry === undefined || chain === undefined || entry?.ended !== undefined)
      return 'device';
    const pools = chains.poolRefs().map((ref) => ({ name: 'pool', ref }) as const);
    const { ref } = chain;
    const answer = await ask({
      type: 'offer',
      chain: 'user',
      ref,
      links: [chainEntry],
      evidence: [],
    });
    if (answer === 'offline' || answer.ok) return undefined;
    // These two codes reject the offer without saying that the servers lack the account.
    if (answer.code === 'CHAIN_LATE' || answer.code === 'AUTH_PASSKEY') return 'device';
    if (answer.code !== 'CHAIN_UNKNOWN') return undefined;
    // Servers delete a new account that joins no pool. Such an account is gone for good, because restoring an account
    // requires a pool membership.
    if (isNewAccount(chain) && pools.length === 0) return 'account';
    const { clock } = platform;
    if (Math.abs(clock.nowMs() - this.#shownUnknownMs) < REOFFER_INTERVAL_MS) return 'forgotten';
    this.#shownUnknownMs = clock.nowMs();
    for (const target of [{ name: 'user', ref } as const, ...pools])
      await offerLostChainEntries({ chains, ask, clock, isUnknownDevice: true }, target);
    return 'forgotten';
  }
}
