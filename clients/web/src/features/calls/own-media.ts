// The microphone, camera and screen of this page in a call.

import type { ActionError, ActionResult } from '@rockpool/client-core';
import { keepIfPossible, pageStorage } from '../../platform/adapters/borrowed-computer.ts';
import { captureDevices, captureScreen, release } from '../../shell/live/capture.ts';
import { Held } from '../../ui/held.ts';
import { ownError } from '../../ui/own-error.ts';
import type { Tracks } from './call-link.ts';
import type { Slot } from './rates.ts';
import { t } from './texts.ts';

export type DeviceKind = 'microphone' | 'camera' | 'speaker';

export interface OwnMediaState {
  readonly tracks: Tracks;
  readonly isMuted: boolean;
  /** The browser has refused the microphone. While it still asks for permission, this is false, so that the person can mute. */
  readonly lacksMicrophone: boolean;
  /** The microphone is on only while `isTalking`. */
  readonly isPushToTalk: boolean;
  readonly isTalking: boolean;
  /** Empty for the system's choice. */
  readonly chosen: Readonly<Record<DeviceKind, string>>;
  readonly error?: ActionError | undefined;
}

const CAMERA = { width: 960, height: 540, frameRate: 24 };
const LOST = { microphone: ownError(t, 'microphoneLost'), camera: ownError(t, 'cameraLost') };
const keyOf = (setting: DeviceKind | 'push-to-talk') => `rockpool-call-${setting}`;
const stored = (setting: Parameters<typeof keyOf>[0]) =>
  pageStorage().getItem(keyOf(setting)) ?? '';

export class OwnMedia {
  readonly state = new Held<OwnMediaState>({
    tracks: {},
    isMuted: false,
    lacksMicrophone: false,
    isPushToTalk: stored('push-to-talk') !== '',
    isTalking: false,
    chosen: {
      microphone: stored('microphone'),
      camera: stored('camera'),
      speaker: stored('speaker'),
    },
  });
  /** Counts the changes of each slot, so that a capture that resolves late does not undo a later change. */
  readonly #changes: Record<Slot, number> = { microphone: 0, camera: 0, screen: 0 };

  async turnOn(slot: Slot): Promise<void> {
    this.turnOff(slot);
    const change = this.#changes[slot];
    if (slot === 'microphone') this.#change({ lacksMicrophone: false });
    const captured = await this.#capture(slot);
    if (change !== this.#changes[slot]) return captured.ok ? release(captured.value) : undefined;
    if (!captured.ok)
      return this.#change({
        error: captured.error,
        ...(slot === 'microphone' && { lacksMicrophone: true }),
      });
    const [track] = captured.value.getTracks();
    if (track === undefined) return;
    if (slot === 'screen') track.contentHint = 'detail';
    track.onended = () => void this.#onLost(slot);
    this.#change({ tracks: { ...this.state.get().tracks, [slot]: track }, error: undefined });
  }

  turnOff(slot: Slot): void {
    const { tracks } = this.state.get();
    this.#changes[slot]++;
    tracks[slot]?.stop();
    if (tracks[slot]) this.#change({ tracks: { ...tracks, [slot]: undefined } });
  }

  setMuted(isMuted: boolean): void {
    this.#change({ isMuted });
    if (!isMuted && this.state.get().lacksMicrophone) void this.turnOn('microphone');
  }

  setTalking(isTalking: boolean): void {
    if (isTalking !== this.state.get().isTalking) this.#change({ isTalking });
  }

  setPushToTalk(isPushToTalk: boolean): void {
    store('push-to-talk', isPushToTalk ? 'on' : '');
    // Turning push-to-talk off mutes the microphone, so that the person is not suddenly heard.
    this.#change({ isPushToTalk, isTalking: false, isMuted: !isPushToTalk });
  }

  choose(kind: DeviceKind, id: string): void {
    const { chosen, tracks } = this.state.get();
    store(kind, id);
    this.#change({ chosen: { ...chosen, [kind]: id } });
    if (kind === 'microphone' || (kind === 'camera' && tracks.camera)) void this.turnOn(kind);
  }

  close(): void {
    for (const slot of ['microphone', 'camera', 'screen'] as const) this.turnOff(slot);
  }

  /** A device that was chosen at an earlier time may be gone. Then the system's choice is used. */
  async #capture(slot: Slot): Promise<ActionResult<MediaStream>> {
    if (slot === 'screen') return captureScreen({ video: { frameRate: 15 } });
    const capture = (device: MediaTrackConstraints) =>
      captureDevices(slot === 'camera' ? { video: { ...CAMERA, ...device } } : { audio: device });
    const exact = this.state.get().chosen[slot];
    const captured = exact === '' ? undefined : await capture({ deviceId: { exact } });
    return captured?.ok ? captured : capture({});
  }

  /**
   * A lost microphone is replaced by another, as when a headset is unplugged. A lost camera is not replaced, because another
   * camera would show what the person has not chosen.
   */
  async #onLost(slot: Slot): Promise<void> {
    if (slot === 'microphone') await this.turnOn(slot);
    else this.turnOff(slot);
    if (slot !== 'screen' && !this.state.get().tracks[slot]) this.#change({ error: LOST[slot] });
  }

  #change(part: Partial<OwnMediaState>): void {
    const next = { ...this.state.get(), ...part };
    const { microphone } = next.tracks;
    if (microphone) microphone.enabled = !next.isMuted && (!next.isPushToTalk || next.isTalking);
    this.state.set(next);
  }
}

function store(setting: Parameters<typeof keyOf>[0], value: string): void {
  keepIfPossible(keyOf(setting), value);
}
