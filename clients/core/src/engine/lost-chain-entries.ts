// Notices that the servers lack links that this device has, although no grace period is open: their data was put back from a copy.
// It shows them those links, and keeps its own chains whatever they answer.

import { findDevice, type Ref, toHex } from '@rockpool/protocol';
import { isJustMade } from '../identity/chains/placeholder.ts';
import { type RestoredChain, showLostChainEntries } from '../identity/chains/restore-chains.ts';
import { newestState } from '../identity/chains/stored-chain.ts';
import { isPassing } from '../net/session/next-try.ts';
import type { Ask } from '../net/session/node-request.ts';
import type { WhyUnknown } from '../net/session/refusals.ts';
import type { EngineContext } from './context.ts';
import type { Retries, Tried } from './retries.ts';

/** Between two showings of the same links. No frame announces the end of a grace period, or what another node has been shown. */
const SHOW_PAUSE_MS = 5 * 60_000;

export class LostChainEntries {
  readonly #engine: EngineContext;
  readonly #retries: Retries;
  /** By id (hex), the chains that differed and are not known to be complete at the servers. */
  readonly #open = new Map<string, RestoredChain & { readonly isLacking?: boolean }>();
  /** The ids (hex) of the chains that were checked since this `hello`. */
  #checked = { hello: undefined as unknown, ids: new Set<string>() };
  #running: Promise<unknown> = Promise.resolve();
  #shownUnknownMs = Number.NEGATIVE_INFINITY;

  constructor(engine: EngineContext, retries: Retries) {
    this.#engine = engine;
    this.#retries = retries;
  }

  /** To be called after chains were read. Each chain that differs is checked once for each socket. */
  check(): Promise<void> {
    return this.#retries.run('lost', () => {
      const done = this.#running.then(() => this.#check());
      // The caller gets the failure.
      this.#running = done.catch(() => {});
      return done;
    });
  }

  /** A node has reported that the chain grew. */
  async onChanged([, id]: Ref): Promise<void> {
    if (this.#open.has(toHex(id)) && this.#checked.ids.delete(toHex(id))) await this.check();
  }

  async #check(): Promise<Tried> {
    const { chains, session } = this.#engine;
    const { hello } = session;
    if (this.#checked.hello !== hello) this.#checked = { hello, ids: new Set() };
    const { ids } = this.#checked;
    for (const chain of chains.differingChains()) {
      const id = toHex(chain.ref[1]);
      if (!ids.has(id) && !this.#open.has(id)) this.#open.set(id, chain);
    }
    const due = [...this.#open].filter(([id]) => !ids.has(id));
    // A pool's link may cite a link of its author that comes back only after the pool's first turn.
    const pools = due.filter(([, { name }]) => name === 'pool');
    const isInGrace = (hello?.grace ?? 0) > session.nowMs();
    for (const [id, chain] of [...due, ...(pools.length < due.length ? pools : [])]) {
      if (!this.#open.has(id)) continue;
      const isLacking = !isInGrace && (await this.#isLacking(chain));
      if (typeof isLacking !== 'boolean') return isLacking;
      ids.add(id);
      if (isLacking || isInGrace) this.#open.set(id, { ...chain, isLacking });
      else this.#open.delete(id);
    }
    session.setBehind([...this.#open.values()].some(({ isLacking }) => isLacking));
    if (due.length === 0 || this.#open.size === 0) return undefined;
    const again = async () => {
      for (const id of this.#open.keys()) ids.delete(id);
      await this.check();
      return undefined;
    };
    if (session.online) this.#retries.runLater('lost/again', again, SHOW_PAUSE_MS);
    return undefined;
  }

  /** Resolves to the refusal if the servers could not answer. */
  async #isLacking(chain: RestoredChain): Promise<boolean | Tried> {
    const { chains, session, platform } = this.#engine;
    const { name, ref } = chain;
    let refused: Tried;
    const ask: Ask = async (request) => {
      // A node may lag behind the others, unless it is asked for a fresh read.
      const fresh = request.type === 'fetch' ? ({ ...request, fresh: 1 } as const) : request;
      const answer = session.online ? await session.request(fresh) : 'offline';
      if (answer === 'offline' || (!answer.ok && isPassing(answer.code))) refused = answer;
      return answer;
    };
    const isDenied = await showLostChainEntries({ chains, ask, clock: platform.clock }, chain);
    // Two histories have an alarm of their own, and no grace period joins them.
    if (chains.isForked(name, ref)) return refused ?? false;
    await (name === 'user' ? chains.refreshUser(ref, ask) : chains.refreshPool(ref, ask));
    const head = chains.serverHead(name, ref);
    return refused ?? (head === 'unknown' ? isDenied : head !== undefined);
  }

  /**
   * [CLI-31] Servers refuse a device that they have lost like one that was shut out. But they have the link that added the latter.
   * Undefined if they did not say.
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
    // With these two answers the servers turn the offer down, and do not say that they lack the account.
    if (answer.code === 'CHAIN_LATE' || answer.code === 'AUTH_PASSKEY') return 'device';
    if (answer.code !== 'CHAIN_UNKNOWN') return undefined;
    // Servers drop an account that joins no pool, and only a membership can bring back one that they have lost.
    if (isJustMade(chain) && pools.length === 0) return 'account';
    const { clock } = platform;
    if (Math.abs(clock.nowMs() - this.#shownUnknownMs) < SHOW_PAUSE_MS) return 'forgotten';
    this.#shownUnknownMs = clock.nowMs();
    for (const target of [{ name: 'user', ref } as const, ...pools])
      await showLostChainEntries({ chains, ask, clock, isUnknownDevice: true }, target);
    return 'forgotten';
  }
}
