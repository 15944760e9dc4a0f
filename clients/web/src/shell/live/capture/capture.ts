// Manages the microphone, camera and screen that a call or a broadcast sends. Tracks devices being connected and
// removed, and records why a source is off. Calls and broadcasts share the stored choice of devices.

import type { ActionError } from '@rockpool/client-core';
import { pageStorage, storeIfPossible } from '../../../platform/adapters/borrowed-computer.ts';
import { logged } from '../../../platform/log.ts';
import { Observable } from '../../../ui/observable.ts';
import { pageError } from '../../../ui/own-error.ts';
import { askForScreen, askForSensor, release } from './ask.ts';
import {
  constraintsFor,
  constraintsToFlip,
  type Device,
  type DeviceKind,
  hasBetterMicrophone,
  type Sensor,
} from './devices.ts';
import { t } from './texts.ts';

export type Source = Sensor | 'screen';
export const SOURCES: readonly Source[] = ['microphone', 'camera', 'screen'];

export interface CaptureState {
  readonly tracks: { readonly [Name in Source | 'screenSound']?: MediaStreamTrack | undefined };
  /** The sensors that the system has muted, for example during a telephone call or while the screen is locked. */
  readonly paused: readonly Sensor[];
  /** The error of each source that should be on but has failed. An error stays until the person dismisses it. */
  readonly failures: { readonly [Name in Source]?: ActionError | undefined };
  /** True if the browser has refused the microphone, but not while the browser is still asking for permission. */
  readonly lacksMicrophone: boolean;
  /** True if opening the microphone takes so long that the browser is probably showing a permission prompt. */
  readonly awaitsMicrophone?: boolean;
  /** The name of the microphone that has automatically replaced the previous microphone. */
  readonly takenOverBy?: string | undefined;
  readonly devices: readonly Device[];
  /** An empty id stands for the system's default device. */
  readonly chosen: Readonly<Record<DeviceKind, string>>;
}

const LOST = { microphone: pageError(t, 'microphoneLost'), camera: pageError(t, 'cameraLost') };
/** A microphone that is already permitted opens within this time, so a longer wait suggests a permission prompt. */
const PROMPT_AFTER_MS = 3_000;
/** The storage keys say "call" because earlier releases stored the choice for calls under these keys. */
const keyOf = (kind: DeviceKind) => `rockpool-call-${kind}`;
const stored = (kind: DeviceKind) => pageStorage().getItem(keyOf(kind)) ?? '';

export class Capture {
  readonly state = new Observable<CaptureState>({
    ...{ tracks: {}, paused: [], failures: {}, lacksMicrophone: false, devices: [] },
    chosen: {
      microphone: stored('microphone'),
      camera: stored('camera'),
      speaker: stored('speaker'),
    },
  });
  /** The newest request for each source that should be on. Answers to any other request are stale and are discarded. */
  readonly #requests = new Map<Source, object>();

  async turnOn(source: Source): Promise<void> {
    await this.#open(
      source,
      source === 'screen' ? [] : constraintsFor(this.state.get().chosen[source]),
    );
  }

  turnOff(source: Source): void {
    const { tracks, failures } = this.state.get();
    this.#requests.delete(source);
    tracks[source]?.stop();
    if (source === 'screen') tracks.screenSound?.stop();
    this.#setTracks(
      { [source]: undefined, ...(source === 'screen' && { screenSound: undefined }) },
      {
        failures: { ...failures, [source]: undefined },
        ...(source === 'microphone' && {
          lacksMicrophone: false,
          awaitsMicrophone: false,
          takenOverBy: undefined,
        }),
      },
    );
  }

  /** Unlike `choose`, flipping is not stored, because nobody expects the next call to begin with the rear camera. */
  async flipCamera(): Promise<void> {
    const { tracks, devices } = this.state.get();
    if (tracks.camera === undefined) return;
    const track = await this.#open(
      'camera',
      constraintsToFlip(devices, tracks.camera.getSettings()),
    );
    const camera = track?.getSettings().deviceId;
    if (camera) this.state.change({ chosen: { ...this.state.get().chosen, camera } });
  }

  choose(kind: DeviceKind, id: string): void {
    storeIfPossible(keyOf(kind), id);
    this.state.change({ chosen: { ...this.state.get().chosen, [kind]: id } });
    if (kind === 'speaker') return;
    // Choosing a device also retries a source that has failed, but never turns on a camera that the person has left
    // off.
    const { tracks, failures } = this.state.get();
    const isWanted =
      kind === 'microphone' ? this.#requests.has(kind) : tracks[kind] || failures[kind];
    if (isWanted) void this.turnOn(kind);
  }

  /** Clears the notices about this source, once the person has read them. */
  dismiss(source: Source): void {
    const failures = { ...this.state.get().failures, [source]: undefined };
    this.state.change({ failures, ...(source === 'microphone' && { takenOverBy: undefined }) });
  }

  /** Releases all devices. Sources can be turned on again afterwards. */
  close(): void {
    navigator.mediaDevices?.removeEventListener('devicechange', this.#onDevicesChanged);
    for (const source of SOURCES) this.turnOff(source);
  }

  /** Resolves to the new track, unless the browser has refused or the person has changed their mind. */
  async #open(source: Source, wishes: readonly MediaTrackConstraints[], lost?: ActionError) {
    // Stop the old track first, because a phone opens only one camera at a time.
    this.turnOff(source);
    const request = {};
    this.#requests.set(source, request);
    navigator.mediaDevices?.addEventListener('devicechange', this.#onDevicesChanged);
    const asked = source === 'screen' ? askForScreen() : askForSensor(source, wishes);
    if (source === 'microphone') void this.#trackLongWait(request, asked);
    const { stream, error } = await asked;
    if (this.#requests.get(source) !== request) return stream && void release(stream);
    void this.#listDevices();
    const [[video], [audio]] = [stream?.getVideoTracks() ?? [], stream?.getAudioTracks() ?? []];
    const track = source === 'microphone' ? audio : video;
    if (track === undefined) return void this.#fail(source, lost ?? error);
    if (source === 'screen') track.contentHint = 'detail';
    track.onended = () => this.#onLost(source);
    track.onmute = track.onunmute = () => this.#setTracks({});
    this.#setTracks({ [source]: track, ...(source === 'screen' && { screenSound: audio }) });
    return track;
  }

  async #trackLongWait(request: object, asked: Promise<unknown>): Promise<void> {
    const note = (awaitsMicrophone: boolean) =>
      this.#requests.get('microphone') === request && this.state.change({ awaitsMicrophone });
    const timer = setTimeout(note, PROMPT_AFTER_MS, true);
    await asked;
    clearTimeout(timer);
    note(false);
  }

  #fail(source: Source, error: ActionError | undefined): void {
    const failures = { ...this.state.get().failures, [source]: error };
    this.state.change({ failures, ...(source === 'microphone' && { lacksMicrophone: true }) });
  }

  /** An unplugged microphone is replaced, but a camera is not, because another might show something private. */
  #onLost(source: Source): void {
    if (source === 'microphone') return void this.#replaceMicrophone();
    this.turnOff(source);
    if (source === 'camera') this.#fail(source, LOST.camera);
  }

  async #replaceMicrophone(): Promise<void> {
    const wishes = constraintsFor(this.state.get().chosen.microphone);
    const track = await this.#open('microphone', wishes, LOST.microphone);
    if (track !== undefined) this.state.change({ takenOverBy: track.label });
  }

  readonly #onDevicesChanged = async (): Promise<void> => {
    const before = this.state.get().devices;
    await this.#listDevices();
    const { devices: now, chosen, tracks } = this.state.get();
    const change = { before, now, chosen: chosen.microphone, isOn: !!tracks.microphone };
    if (this.#requests.has('microphone') && hasBetterMicrophone(change))
      await this.#replaceMicrophone();
  };

  async #listDevices(): Promise<void> {
    const devices = await navigator.mediaDevices
      ?.enumerateDevices()
      .catch(logged('The browser did not list its devices.'));
    if (devices) this.state.change({ devices });
  }

  #setTracks(changed: CaptureState['tracks'], more: Partial<CaptureState> = {}): void {
    const tracks = { ...this.state.get().tracks, ...changed };
    // The screen never counts as paused, because its track is also muted while the picture does not change.
    const paused = (['microphone', 'camera'] as const).filter((sensor) => tracks[sensor]?.muted);
    this.state.change({ tracks, paused, ...more });
  }
}
