// Tracks which file links of a person's devices still work, and lets any of those devices revoke a link.

import { equalRefs, type Ref, toHex } from '@rockpool/protocol';
import { ANONYMOUS_SESSION_POOL } from '@rockpool/protocol/file-link';
import { logOf } from '../../base/log.ts';
import { succeeded } from '../../base/result.ts';
import { Soon } from '../../base/soon.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import type { SharedValues } from '../../identity/values/shared-values.ts';
import { DAY_MS } from '../../pool/rules/rules.ts';
import { shownTime } from '../../records/logs/device-log.ts';
import type { Id } from '../../view/entries.ts';
import type { FileLinkView, fileLinks } from './api.ts';
import { failed } from './api.ts';
import { ServedLinks } from './served-links.ts';
import { LINKS_SECTION, type SharedLink, SharedLinks } from './shared-links.ts';

/** Links are checked this long after a deletion, so that one pass covers all files that are deleted together. */
const END_DELAY_MS = 500;

export function start(
  engine: FeatureContext,
  { account, values, scope }: SignIn,
): DevicePluginOf<typeof fileLinks> {
  const links = new OwnLinks(engine, values, account.user);
  const { here } = links;
  const log = logOf(engine.platform, 'file-links');
  const ending = new Soon(scope, END_DELAY_MS, () =>
    log.spawn(links.endDead(), 'Links to deleted files stay until the next start.'),
  );
  /** Checks the links again, because another device of the person may have revoked some. */
  const compare = () => {
    log.spawn(here.update(), 'Revoked links have ended, but stay stored until the next start.');
    ending.request();
  };
  return {
    load: () => here.load(),
    actions: {
      createFileLink: (poolId, entryId, options) => here.create(poolId, entryId, options),
      fileLinks: async () => succeeded(await links.list()),
      revokeFileLink: async (id) =>
        (await links.revoke(id)) ? succeeded() : failed('FILE_LINK_UNKNOWN'),
    },
    pool: (openPool) => ({
      ...(openPool.isOwn && { onPeer: () => void compare() }),
      hasWork: () => here.hasSessionIn(openPool.id),
    }),
    filesInUse: () => here.list().map(({ entryId }) => entryId),
    onServerFrame: (frame) => {
      if (frame.type === 'signal' && equalRefs(frame.pool, ANONYMOUS_SESSION_POOL))
        here.onSignal(frame.from, frame.body);
    },
    onValuesChanged: (section, _, from) => {
      if (section === LINKS_SECTION && from !== undefined) compare();
    },
    onDeleted: ending.request,
    stop: () => here.stop(),
  };
}

class OwnLinks {
  /** This device serves these links itself. */
  readonly here: ServedLinks;
  readonly #engine: FeatureContext;
  readonly #user: Id;
  readonly #shared: SharedLinks;

  constructor(engine: FeatureContext, values: SharedValues, user: Ref) {
    this.#engine = engine;
    this.#user = toHex(user[1]);
    this.#shared = new SharedLinks(values);
    this.here = new ServedLinks(engine, this.#shared, user);
  }

  async list(): Promise<readonly FileLinkView[]> {
    await this.endDead();
    const elsewhere = this.#shared.all().flatMap((shared) => {
      const { device, offeredMs: _, ...link } = shared;
      const deviceId = this.#currentDeviceId(device);
      if (this.here.has(link.id) || deviceId === undefined || deviceId === this.#thisDevice)
        return [];
      const state = this.#shared.isRevoked(link) && ({ isRevoked: true } as const);
      return { ...this.here.viewOf(link), deviceId, ...state };
    });
    return [...this.here.list(), ...elsewhere];
  }

  /** Resolves to false if there is no such link. */
  async revoke(id: Id): Promise<boolean> {
    if (await this.here.revoke(id)) return true;
    const link = this.#shared.get(id);
    if (link !== undefined) await this.#shared.revoke(link);
    return link !== undefined;
  }

  /** Ends the links that have expired or whose file is gone, so that the file's name is neither listed nor stored. */
  async endDead(): Promise<void> {
    const engine = this.#engine;
    await engine.replacing;
    await this.here.update();
    for (const link of this.#shared.all()) {
      const isHere = this.here.has(link.id);
      const isOver = !isHere && link.expiresMs <= engine.session.nowMs();
      if (!isOver && !(await this.#isFileGone(link, isHere))) continue;
      await (isHere ? this.here.giveUp(link.id) : this.#shared.end(link));
    }
  }

  /**
   * Resolves to true only if the file is known to be gone. It is not enough that this device lacks the pool or the
   * file's message, because either may still arrive.
   */
  async #isFileGone({ poolId, entryId, offeredMs }: SharedLink, isHere: boolean): Promise<boolean> {
    const { openPools, swarm, session } = this.#engine;
    const openPool = openPools.get(poolId);
    if (openPool === undefined) return false;
    if (!openPool.isMember) return isHere;
    await openPool.message(entryId);
    await openPool.allEntries();
    const file = swarm.file(openPool.files.ofEntry(entryId)?.id ?? '');
    if (file !== undefined) return isHere && !file.complete && !file.isLost;
    const record = await openPool.record(entryId);
    if (record !== undefined && !openPool.logs.isDeleted(record)) return false;
    if (record !== undefined && (isHere || openPool.logs.showsRetraction(record))) return true;
    const timeMs = record ? shownTime(record).ms : (offeredMs ?? Number.POSITIVE_INFINITY);
    // Only the pool's retention time counts. A shorter one that is set on this device deletes nothing on other devices.
    const { keptDays } = openPool.rules.current;
    return keptDays > 0 && session.isClockRight && timeMs < session.nowMs() - keptDays * DAY_MS;
  }

  get #thisDevice(): Id | undefined {
    const account = this.#engine.account();
    return account && toHex(account.device);
  }

  /** Returns undefined for a device that was removed or has expired, because nodes forward no visitor to such a device. */
  #currentDeviceId(device: Id): Id | undefined {
    const { openPools, session } = this.#engine;
    return openPools.get(this.#user)?.members.deviceInUse(device, session.nowMs());
  }
}
