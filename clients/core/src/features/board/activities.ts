// [BOARD-5] Exchanges mouse pointers and previews of unfinished changes with the connected viewers of a whiteboard.
// Each frame from a device replaces its previous frame.

import { type Bytes, toHex } from '@rockpool/protocol';
import { BOARD_DISTANCE_MAX, BOARD_PREVIEW_BYTES_MAX } from '@rockpool/protocol/limits';
import { type BoardFrame, readBoardFrame } from '@rockpool/protocol/live';
import { MinuteLimit } from '../../net/mesh/minute-limit.ts';
import type { LivePeer, TopicDeps } from '../../pool/live/topic.ts';
import type { BoardActivity, BoardViewer } from './api.ts';
import { BOARD_FRAME_PAUSE_MS, BOARD_FRAMES_PER_MINUTE_MAX } from './limits.ts';

/** No frame is sent while a connection has more than this buffered, so that pointer updates do not delay records. */
const BUFFERED_BYTES_MAX = 2 * BOARD_PREVIEW_BYTES_MAX;

export class Activities {
  readonly #deps: TopicDeps;
  readonly #onChanged: () => void;
  readonly #limit: MinuteLimit;
  readonly #frames = new Map<string, BoardFrame>();
  /** These viewers have not yet been sent this device's current frame. */
  readonly #viewersToUpdate = new Set<string>();
  #viewers: ReadonlySet<string> = new Set();
  #ownFrame: BoardFrame = { type: 'show' };
  #cancelPause: (() => void) | undefined;

  constructor(deps: TopicDeps, onChanged: () => void) {
    this.#deps = deps;
    this.#onChanged = onChanged;
    this.#limit = new MinuteLimit(deps.clock, BOARD_FRAMES_PER_MINUTE_MAX);
  }

  /** Sets the other devices that view the board. The list is empty while the board is not open on this device. */
  setViewers(devices: readonly string[]): void {
    const before = this.#viewers;
    this.#viewers = new Set(devices);
    for (const device of before) if (!this.#viewers.has(device)) this.forget(device);
    for (const device of devices) if (!before.has(device)) this.#viewersToUpdate.add(device);
    // A device's first frame may have arrived before the announcement that it is viewing the board.
    if (devices.some((it) => !before.has(it) && this.#frames.has(it))) this.#onChanged();
    if (devices.length > 0) this.#send();
    else this.#endPause();
  }

  show({ pointer, preview }: BoardActivity): void {
    const isOnBoard = pointer?.every((it) => Math.abs(it) <= BOARD_DISTANCE_MAX);
    const fromEdge = (value: number) => Math.round(value) + BOARD_DISTANCE_MAX;
    this.#ownFrame = {
      type: 'show',
      ...(pointer && isOnBoard && { pointer: [fromEdge(pointer[0]), fromEdge(pointer[1])] }),
      ...(preview?.length && preview.length <= BOARD_PREVIEW_BYTES_MAX ? { preview } : {}),
    };
    for (const device of this.#viewers) this.#viewersToUpdate.add(device);
    this.#send();
  }

  onPeer({ device }: LivePeer): void {
    if (!this.#viewers.has(device)) return;
    this.#viewersToUpdate.add(device);
    this.#send();
  }

  onFrame({ device }: LivePeer, body: Bytes): void {
    const frame = this.#limit.allows(device) ? readBoardFrame(body) : undefined;
    if (!frame?.ok) return;
    this.#frames.set(device, frame.value);
    if (this.#viewers.has(device)) this.#onChanged();
  }

  forget(device: string): void {
    this.#viewersToUpdate.delete(device);
    if (this.#frames.delete(device)) this.#onChanged();
  }

  others(): readonly BoardViewer[] {
    return [...this.#frames].flatMap(([deviceId, { pointer, preview }]): BoardViewer[] => {
      const user = this.#deps.device(deviceId)?.user[1];
      if (user === undefined || !this.#viewers.has(deviceId)) return [];
      const activity: BoardActivity = {
        ...(pointer && {
          pointer: [pointer[0] - BOARD_DISTANCE_MAX, pointer[1] - BOARD_DISTANCE_MAX],
        }),
        ...(preview && this.#deps.mayWrite(deviceId) && { preview }),
      };
      const isActive = activity.pointer !== undefined || activity.preview !== undefined;
      return isActive ? [{ deviceId, userId: toHex(user), ...activity }] : [];
    });
  }

  #send(): void {
    if (this.#cancelPause !== undefined || this.#viewersToUpdate.size === 0) return;
    this.#cancelPause = this.#deps.clock.after(BOARD_FRAME_PAUSE_MS, () => {
      this.#endPause();
      this.#send();
    });
    for (const device of this.#viewersToUpdate) {
      const peer = this.#deps.peers.get(device);
      if (peer !== undefined && peer.controlBufferedBytes > BUFFERED_BYTES_MAX) continue;
      this.#viewersToUpdate.delete(device);
      if (peer !== undefined) this.#deps.send(peer, this.#ownFrame);
    }
  }

  #endPause(): void {
    this.#cancelPause?.();
    this.#cancelPause = undefined;
  }
}
