// Manages the file links that this device serves, and the visitors who use them.

import { SerialQueue } from '@rockpool/async/serial-queue';
import {
  type Bytes,
  decodeCbor,
  encodeCbor,
  equalBytes,
  type Ref,
  toHex,
} from '@rockpool/protocol';
import { type AnonymousSessionSignal, encodeFileLink } from '@rockpool/protocol/file-link';
import type { Log } from '../../base/log.ts';
import { logOf } from '../../base/log.ts';
import type { ActionResult } from '../../base/result.ts';
import { succeeded } from '../../base/result.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { FileSource } from '../../blocks/files/file-source.ts';
import { offeredFolder } from '../../blocks/folders/folder-type.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { Id } from '../../view/entries.ts';
import { openFile } from '../files/offer-file.ts';
import type { FileLinkOptions, FileLinkView } from './api.ts';
import { failed } from './api.ts';
import { ANONYMOUS_SESSIONS_MAX, FILE_LINK_LIFE_MAX_MS, FILE_LINKS_MAX } from './limits.ts';
import { LinkKey } from './link-key.ts';
import { ServedSession } from './served-session.ts';
import { type FileLinkValue, linkSchema, type SharedLinks } from './shared-links.ts';

const ROW_BYTES_MAX = 2048;
/** Anybody can send signaling messages to this device, so the queue of those waiting to be decrypted is limited. */
const SIGNALS_WAITING_MAX = 64;
type Offer = Extract<AnonymousSessionSignal, { type: 'offer' }>;

interface AnonymousSession {
  readonly link: Id;
  readonly visitor: Bytes;
  readonly served: ServedSession;
}

export class ServedLinks {
  readonly #engine: FeatureContext;
  readonly #shared: SharedLinks;
  readonly #user: Ref;
  readonly #log: Log;
  readonly #prefix: string;
  readonly #links = new Map<Id, FileLinkValue>();
  /** The map's keys are connection ids in hex. */
  readonly #anonymousSessions = new Map<string, AnonymousSession>();
  readonly #signals = new SerialQueue();

  constructor(engine: FeatureContext, shared: SharedLinks, user: Ref) {
    this.#engine = engine;
    this.#shared = shared;
    this.#user = user;
    this.#log = logOf(engine.platform, 'file-links');
    this.#prefix = rowKeys.fileLinks(user[1]);
  }

  async load(): Promise<void> {
    for (const [, row] of await this.#engine.platform.store.list(this.#prefix)) {
      const decoded = decodeCbor(row, linkSchema, ROW_BYTES_MAX);
      if (decoded.ok) this.#links.set(decoded.value.id, decoded.value);
    }
  }

  stop(): void {
    for (const { served } of [...this.#anonymousSessions.values()]) served.connection.close();
    this.#links.clear();
  }

  /** Returns the valid links, and the expired links that a visitor is still using. */
  list(): readonly FileLinkView[] {
    return this.#inUse()
      .filter(isFileAvailable)
      .map((link) => this.viewOf(link));
  }

  has(id: Id): boolean {
    return this.#links.has(id);
  }

  /** Ends the links that have expired or were revoked on another device, and syncs the rest to the person's devices. */
  async update(): Promise<void> {
    const inUse = this.#inUse();
    const changes = [...this.#links.values()].map((link) => {
      const isRevoked = isFileAvailable(link) && this.#shared.isRevoked(link);
      return isRevoked || !inUse.includes(link) ? this.revoke(link.id) : this.#share(link);
    });
    await Promise.all(changes);
  }

  /**
   * Called when a link's file is gone. Erases the file's name and size, but keeps the link's key, so that visitors can
   * be told that the file is gone.
   */
  async giveUp(id: Id): Promise<void> {
    const link = this.#links.get(id);
    if (link !== undefined) await this.#save({ ...link, name: '', size: 0 });
  }

  async create(
    poolId: Id,
    entryId: Id,
    { lifeMs, isOnce }: FileLinkOptions,
  ): Promise<ActionResult<FileLinkView>> {
    const { platform, session, openPools } = this.#engine;
    if (!openPools.has(toHex(this.#user[1]))) return failed('DEVICE_BORROWED');
    if (!(lifeMs > 0 && lifeMs <= FILE_LINK_LIFE_MAX_MS)) return failed('FILE_LINK_LIFE');
    const file = await this.#open({ poolId, entryId });
    if (!file.ok) return file;
    if (this.#valid().filter(isFileAvailable).length >= FILE_LINKS_MAX)
      return failed('FILE_LINKS_TOO_MANY');
    await this.update();
    const { size, mediaType } = file.value;
    const folder = offeredFolder(file.value.name, mediaType);
    // The visitor gets the file under this name. A folder arrives as a ZIP file.
    const name = folder === undefined ? file.value.name : `${folder.name}.zip`;
    const link: FileLinkValue = {
      ...{ v: 1, id: toHex(platform.random.bytes(4)), key: platform.random.bytes(32) },
      ...{ poolId, entryId, name, size, once: isOnce ? 1 : 0, downloads: 0 },
      expiresMs: Math.floor(session.nowMs() + lifeMs),
    };
    await this.#save(link);
    return succeeded(this.viewOf(link));
  }

  /** Revokes a link and ends its running downloads. Resolves to false if there is no such link. */
  async revoke(id: Id): Promise<boolean> {
    const revoked = this.#links.get(id);
    if (revoked === undefined) return false;
    this.#links.delete(id);
    for (const { link, served } of [...this.#anonymousSessions.values()])
      if (link === id) served.connection.close();
    await Promise.all([this.#engine.writer.erase(this.#prefix + id), this.#shared.end(revoked)]);
    return true;
  }

  /**
   * Handles a signal from the visitor with the address `from`. All of the person's devices get the signal, but only the
   * device that made the link answers.
   */
  onSignal(from: Bytes, body: Bytes): void {
    if (this.#links.size === 0 || this.#signals.length >= SIGNALS_WAITING_MAX) return;
    this.#signals
      .run(() => this.#handleSignal(from, body))
      .catch(this.#log.warning('A signal of a visitor was not handled.'));
  }

  async #handleSignal(to: Bytes, body: Bytes): Promise<void> {
    const { platform, session } = this.#engine;
    for (const link of this.#valid()) {
      const key = new LinkKey(platform, link.key);
      const signal = await key.open('visitor', body);
      if (signal === undefined) continue;
      const send = async (answer: AnonymousSessionSignal) =>
        session.sendOnce({ type: 'visitAnswer', to, body: await key.encrypt('device', answer) });
      const anonymousSession = this.#anonymousSessions.get(toHex(signal.connection));
      if (signal.type === 'offer' && anonymousSession === undefined)
        await this.#admit(link, signal, send);
      if (signal.type === 'candidate' && anonymousSession?.link === link.id)
        anonymousSession.served.connection.onSignal(signal);
      return;
    }
  }

  async #admit(
    link: FileLinkValue,
    offer: Offer,
    send: (signal: AnonymousSessionSignal) => Promise<unknown>,
  ) {
    const { platform } = this.#engine;
    const { connection, visitor } = offer;
    // A visitor sends a new WebRTC offer only if its connection has broken, which this side may not have noticed yet.
    for (const anonymousSession of [...this.#anonymousSessions.values()])
      if (equalBytes(anonymousSession.visitor, visitor)) anonymousSession.served.connection.close();
    const file = isFileAvailable(link) ? await this.#open(link) : failed('FILE_LINK_GONE');
    const paths = this.#engine.paths.current();
    const isBusy =
      this.#anonymousSessions.size >= ANONYMOUS_SESSIONS_MAX || !this.#mayRead(link, visitor);
    if (!file.ok || paths === undefined || isBusy) {
      const isGone = !file.ok || !this.#links.has(link.id);
      return void send({ type: 'refusal', connection, reason: isGone ? 'gone' : 'busy' });
    }
    const served = new ServedSession({
      ...{ platform, paths, send, id: connection, file: file.value },
      mayRead: () => this.#mayRead(link, visitor) && this.#isFileComplete(link),
      onEnd: (isComplete) => {
        this.#anonymousSessions.delete(toHex(connection));
        if (isComplete)
          this.#log.spawn(this.#countDownload(link.id), 'A download was not counted.');
      },
    });
    this.#anonymousSessions.set(toHex(connection), { link: link.id, visitor, served });
    served.connection.onSignal(offer);
  }

  /** [LINK-3] A single-use link serves one visitor at a time. A download that has begun may continue after its link expires. */
  #mayRead({ id, once }: FileLinkValue, visitor: Bytes): boolean {
    const isOther = (anonymousSession: AnonymousSession) =>
      anonymousSession.link === id &&
      anonymousSession.served.hasBegun &&
      !equalBytes(anonymousSession.visitor, visitor);
    return (
      this.#links.has(id) && !(once === 1 && [...this.#anonymousSessions.values()].some(isOther))
    );
  }

  async #countDownload(id: Id): Promise<void> {
    const link = this.#links.get(id);
    if (link?.once === 1) await this.revoke(id);
    else if (link !== undefined) await this.#save({ ...link, downloads: link.downloads + 1 });
  }

  hasSessionIn(poolId: Id): boolean {
    return [...this.#anonymousSessions.values()].some(
      ({ link }) => this.#links.get(link)?.poolId === poolId,
    );
  }

  #inUse(): readonly FileLinkValue[] {
    const visited = [...this.#anonymousSessions.values()].flatMap(
      ({ link }) => this.#links.get(link) ?? [],
    );
    return [...new Set([...this.#valid(), ...visited])];
  }

  /**
   * Returns whether the file is still complete on this device. After a deletion it must not be read, because reading
   * would download it again.
   */
  #isFileComplete({ poolId, entryId }: FileLinkValue): boolean {
    const { openPools, swarm } = this.#engine;
    return swarm.file(openPools.get(poolId)?.files.ofEntry(entryId)?.id ?? '')?.complete === true;
  }

  async #open(place: Pick<FileLinkValue, 'poolId' | 'entryId'>): Promise<ActionResult<FileSource>> {
    const openPool = await this.#engine.sleep.wake(place.poolId);
    if (!openPool?.isMember) return failed('CHAIN_UNKNOWN');
    await openPool.message(place.entryId);
    await openPool.allEntries();
    return openFile(this.#engine, openPool, place.entryId);
  }

  #valid(): readonly FileLinkValue[] {
    const nowMs = this.#engine.session.nowMs();
    return [...this.#links.values()].filter(({ expiresMs }) => expiresMs > nowMs);
  }

  async #save(link: FileLinkValue): Promise<void> {
    this.#links.set(link.id, link);
    const stored = this.#engine.writer[isFileAvailable(link) ? 'put' : 'erase'](
      this.#prefix + link.id,
      encodeCbor(link),
    );
    await Promise.all([stored, this.#share(link)]);
  }

  async #share(link: FileLinkValue): Promise<void> {
    const account = this.#engine.account();
    if (!isFileAvailable(link)) return this.#shared.end(link);
    if (account === undefined || this.#shared.get(link.id)?.downloads === link.downloads) return;
    const offer = this.#engine.openPools.get(link.poolId)?.entry(link.entryId);
    const offered = offer && { offeredMs: Math.floor(offer.timeMs) };
    await this.#shared.share({ ...link, ...offered, device: toHex(account.device) });
  }

  viewOf({ v: _, key, once, ...facts }: FileLinkValue): FileLinkView {
    const fragment = encodeFileLink({ v: 1, user: this.#user, key });
    const link = `${this.#engine.platform.sockets.origin}/#${fragment}`;
    return { ...facts, link, isOnce: once === 1 };
  }
}

function isFileAvailable({ name }: FileLinkValue): boolean {
  return name !== '';
}
