// [CLI-32] Erases the pools that the person has left. The chain is kept, so an erased pool looks like one in which this
// device has never been online, and joining again needs no special case.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { findFormerMember, type Ref, toHex } from '@rockpool/protocol';
import { logOf } from '../base/log.ts';
import type { Scope } from '../base/scope.ts';
import { Soon } from '../base/soon.ts';
import { memberAudience } from '../blocks/files/audience.ts';
import { membershipChange } from '../pool/members/membership-change.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import type { PoolInstance } from '../pool/pool-instance.ts';
import type { Id } from '../view/entries.ts';
import type { EngineContext } from './context.ts';
import { beginErasing } from './erase-rows.ts';
import { LEFT_POOL_DELAY_MS, LEFT_POOL_RECHECK_MS } from './limits.ts';

/**
 * Returns the time at which the person left the pool voluntarily. Returns undefined if the person is still a member or
 * was removed by somebody else, or if the chain has forked.
 */
export function leftPoolAtMs({ deps, ref, self, userId, members, isMember }: OpenPool) {
  const chain = deps.chains.pool(ref);
  if (isMember || chain === undefined || deps.chains.isForked('pool', ref)) return undefined;
  const seq = findFormerMember(members.state, self.user)?.endedSeq;
  const end = seq === undefined ? undefined : membershipChange(chain, seq);
  return end && toHex(end.author) === userId ? chain.entries[end.seq]?.time : undefined;
}

export function isErasingDue(openPool: PoolInstance): boolean {
  return leftPoolAtMs(openPool) !== undefined && logKeysOf(openPool).length > 0;
}

/** A function that closes the pool at once, runs `whileClosed`, and opens the pool again. */
type Reopen = (ref: Ref, whileClosed: () => Promise<void>) => Promise<unknown>;

export class LeftPools {
  readonly check: Soon;
  readonly #recheck: Soon;
  readonly #engine: EngineContext;
  readonly #scope: Scope;
  readonly #reopen: Reopen;

  constructor(engine: EngineContext, scope: Scope, reopen: Reopen) {
    const { platform } = engine;
    const queue = new SerialQueue();
    this.#engine = engine;
    this.#scope = scope;
    this.#reopen = reopen;
    this.check = new Soon(scope, LEFT_POOL_DELAY_MS, () =>
      logOf(platform, 'engine').spawn(
        queue.run(() => this.#eraseAll()),
        'A pool that was left is erased later.',
      ),
    );
    this.#recheck = new Soon(scope, LEFT_POOL_RECHECK_MS, this.check.request);
  }

  async #eraseAll(): Promise<void> {
    const engine = this.#engine;
    if (engine.isStarting) return this.check.request();
    for (const openPool of [...engine.openPools.values()]) {
      if (!isErasingDue(openPool)) continue;
      this.#recheck.request();
      // The entries of all open pools are loaded first, to learn what must not be erased: another pool may offer one of
      // this pool's files, or show some of its whispers.
      await Promise.all([...engine.openPools.values()].map((it) => it.allEntries()));
      if (this.#scope.isClosed) return;
      const plugins = [...openPool.plugins.values()];
      if (plugins.some((plugin) => plugin.outlastsLeaving?.())) continue;
      await Promise.all(plugins.map((plugin) => plugin.onLeft?.()));
      await engine.replacing;
      const isStillLeft =
        engine.openPools.get(openPool.id) === openPool && leftPoolAtMs(openPool) !== undefined;
      if (isStillLeft && !this.#scope.isClosed) await this.#erase(openPool);
    }
  }

  async #erase(openPool: PoolInstance): Promise<void> {
    const kept = new Set(
      [...openPool.plugins.values()].flatMap((it) => it.whispersInUse?.() ?? []),
    );
    if (kept.size > 0 && logKeysOf(openPool).every((key) => openPool.logs.isSecond(key))) return;
    const { sleep, pools, openPools } = this.#engine;
    const hasFiles = openPool.history.hasSettled || [...openPool.files.all()].length > 0;
    const others = hasFiles ? [...pools.keys()] : [];
    const withdraw = async () => {
      const staying = others
        .filter((id) => id !== openPool.id)
        .flatMap((id) => openPools.get(id) ?? []);
      await Promise.all(staying.map((it) => it.allFiles()));
      await this.#withdrawFiles(openPool, kept);
    };
    await this.#reopen(openPool.ref, async () => {
      await sleep.whileOpen(others, withdraw);
      await beginErasing(this.#engine, openPool.ref, kept);
    });
  }

  /** The files are withdrawn before the records are erased, because only the records say which files belong to the pool. */
  #withdrawFiles({ id, members, files }: PoolInstance, kept: ReadonlySet<Id>): Promise<void> {
    const { members: present, former = [] } = members.state;
    const whispered = [...present, ...former].map(({ user }) => memberAudience(id, toHex(user[1])));
    const keptFiles = new Set([...kept].flatMap((entryId) => files.ofEntry(entryId)?.id ?? []));
    return this.#engine.swarm.withdrawAll(new Set([id, ...whispered]), keptFiles);
  }
}

function logKeysOf({ logs }: PoolInstance): readonly string[] {
  const stored = [...logs.logs()].filter(({ length }) => length > 0);
  return [...stored.map(({ key }) => key), ...logs.logsWithLoose()];
}
