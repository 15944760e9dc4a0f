// [PER-14] Stores ready-made pushes in the backup for as long as one of the account's passkeys cannot decrypt it. A new
// device that signs in with that passkey knows no push addresses, but can send these pushes to wake other members.

import {
  type Bytes,
  concatBytes,
  encodeCbor,
  equalBytes,
  type Ref,
  signInput,
} from '@rockpool/protocol';
import { taggedMac } from '@rockpool/protocol/mailbox';
import type { Push } from '@rockpool/protocol/push';
import { logOf } from '../../base/log.ts';
import type { KeyPair } from '../../base/ports.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { UserChain } from '../../identity/chains/stored-chain.ts';
import { SHORT_ID_BYTES } from '../../mailbox/forms.ts';
import type { Namespace, Stream } from '../../mailbox/namespace.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { NotifyClient } from '../notifications/notify-client.ts';
import {
  hasNoRecordsFromOthers,
  planPushes,
  type Saying,
} from '../notifications/prepared-pushes.ts';
import type { SyncRun } from './keyrings.ts';
import { ALL_PUSHES_MAX, ONLINE_LIST_WAIT_MS, POOL_PUSHES_MAX } from './limits.ts';
import { decodeIfSigned } from './proofs.ts';

/** These prefixes mark the streams of pushes. The names of other `values` streams start with a key's id instead. */
const PREFIXES: Readonly<Record<Saying, Bytes>> = {
  newDevice: new Uint8Array(SHORT_ID_BYTES).fill(1),
  written: new Uint8Array(SHORT_ID_BYTES).fill(2),
};
const SAYINGS = ['newDevice', 'written'] as const;

export class SavedPushes {
  readonly #engine: FeatureContext;
  readonly #namespace: Namespace;
  readonly #client: NotifyClient;
  /** The stream that was read last is cached, because a person usually writes several messages in one pool. */
  #last: { readonly id: string; readonly pushes: readonly Push[] } | undefined;

  constructor(engine: FeatureContext, namespace: Namespace) {
    this.#engine = engine;
    this.#namespace = namespace;
    this.#client = new NotifyClient(engine);
  }

  async read(chain: UserChain, says: Saying, pool: Ref): Promise<readonly Push[]> {
    const stream = this.#streams(says, pool).at(-1);
    if (stream === undefined) return [];
    if (this.#last?.id === stream.id) return this.#last.pushes;
    let data: Bytes | undefined;
    for await (const [, [item]] of this.#namespace.readAll([stream])) data ??= item?.data;
    const saved = await decodeIfSigned(this.#engine.platform.crypto, chain, 'personvalues', data);
    if (saved?.pushes) this.#last = { id: stream.id, pushes: saved.pushes };
    return saved?.pushes ?? [];
  }

  /**
   * In each pool in which nobody is online, sends the prepared pushes that tell members of this new device. They are
   * then deleted from the backup, so that the next start does not send them again.
   */
  async wakeMembers({ chain, namespace }: SyncRun, openPools: readonly OpenPool[]): Promise<void> {
    const prepared = openPools.filter(({ ref }) => this.#streams('newDevice', ref).length > 0);
    // A pool's list of online devices includes this device, so if this device is missing, the list has not arrived yet.
    if (prepared.some(({ deps, id, deviceId }) => !deps.mesh.isOnline(id, deviceId)))
      await new Promise<void>((resolve) =>
        this.#engine.platform.clock.after(ONLINE_LIST_WAIT_MS, resolve),
      );
    for (const openPool of prepared) {
      if (!hasNoRecordsFromOthers(openPool) || isAnybodyOnline(openPool)) continue;
      const streams = this.#streams('newDevice', openPool.ref);
      const pushes = await this.read(chain, 'newDevice', openPool.ref);
      const keys = await this.#client.serverKeys();
      const isTaken =
        pushes.length === 0 || (keys && (await this.#client.post(openPool.ref, { pushes }, keys)));
      if (isTaken) await namespace.dropStreams(streams);
      else
        logOf(this.#engine.platform, 'restore').warn(
          'Members were not woken for a new device.',
          new Error('no node has taken it'),
        );
    }
  }

  /** Resolves to the streams that are no longer needed. */
  async write(
    syncRun: SyncRun,
    pair: KeyPair,
    openPools: readonly OpenPool[],
  ): Promise<readonly Stream[]> {
    const unneeded: Stream[] = [];
    for (const openPool of openPools) {
      if (openPool.isOwn || openPool.scope.isClosed || !openPool.view().mailbox?.isOn) continue;
      for (const says of SAYINGS) {
        const plan = planPushes(openPool, says, this.#pushQuotaOf(openPool));
        if (plan === undefined) continue;
        const digest = taggedMac('person', pair.priv, ...plan.basis).subarray(0, SHORT_ID_BYTES);
        const name = concatBytes(PREFIXES[says], digest, openPool.ref[1]);
        if (!syncRun.namespace.own('values', name))
          await this.#put(syncRun, name, await plan.make());
        unneeded.push(
          ...this.#streams(says, openPool.ref).filter((it) => !equalBytes(it.name, name)),
        );
      }
    }
    return unneeded;
  }

  get all(): readonly Stream[] {
    return SAYINGS.flatMap((says) => this.#streams(says));
  }

  async #put(
    { namespace, openPool }: SyncRun,
    name: Bytes,
    pushes: readonly Push[],
  ): Promise<void> {
    const encoded = encodeCbor({ v: 1, device: openPool.self.device, pushes });
    const data = encodeCbor([encoded, await this.#engine.sign(signInput('personvalues', encoded))]);
    await namespace.put([{ kind: 'values', name, from: 0, to: 1, data }]);
  }

  #pushQuotaOf(openPool: OpenPool): number {
    // The members are counted in the chain, because the view of a pool that has not opened yet has no members.
    const membersOf = ({ ref }: Pick<OpenPool, 'ref'>) =>
      this.#engine.chains.pool(ref)?.states.at(-1)?.members.length ?? 0;
    const all = [...this.#engine.pools.values()].reduce((sum, it) => sum + membersOf(it), 0);
    return Math.min(POOL_PUSHES_MAX, Math.floor((ALL_PUSHES_MAX * membersOf(openPool)) / all));
  }

  #streams(says: Saying, pool?: Ref): readonly Stream[] {
    return this.#namespace
      .ofKind('values')
      .filter(({ name }) => equalBytes(name.subarray(0, SHORT_ID_BYTES), PREFIXES[says]))
      .filter(({ name }) => !pool || equalBytes(name.subarray(2 * SHORT_ID_BYTES), pool[1]));
  }
}

function isAnybodyOnline(openPool: OpenPool): boolean {
  const isOnline = (id: string) =>
    openPool.deps.mesh.isOnline(openPool.id, id) && !openPool.away.has(id);
  const devices = openPool.view().members.flatMap((it) => it.devices);
  return devices.some(({ isThis, deviceId }) => !isThis && isOnline(deviceId));
}
