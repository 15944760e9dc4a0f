// Decides which microphone, camera and speaker to use.

export type Sensor = 'microphone' | 'camera';
export type DeviceKind = Sensor | 'speaker';
export type Device = Pick<MediaDeviceInfo, 'kind' | 'deviceId' | 'groupId' | 'label'>;

const BROWSER_KINDS = { microphone: 'audioinput', camera: 'videoinput', speaker: 'audiooutput' };

/** A browser names devices only once the person has allowed one. It lists the system's choice first. */
export function devicesOf(kind: DeviceKind, all: readonly Device[]): readonly Device[] {
  return all.filter((device) => device.kind === BROWSER_KINDS[kind] && device.label !== '');
}

/** The chosen device if it is connected, and else the empty id of the system's choice. */
export function connectedChoice(kind: DeviceKind, all: readonly Device[], chosen: string): string {
  return devicesOf(kind, all).some(({ deviceId }) => deviceId === chosen) ? chosen : '';
}

/** A device that was chosen at an earlier time may be gone. Then the system's choice is used. */
export function wishesFor(chosen: string): readonly MediaTrackConstraints[] {
  return chosen === '' ? [{}] : [{ deviceId: { exact: chosen } }, {}];
}

/** A phone has several cameras on its back, so it flips by the side. A computer takes its next camera. */
export function wishesToFlip(
  all: readonly Device[],
  { facingMode, deviceId }: MediaTrackSettings,
): readonly MediaTrackConstraints[] {
  const ids = devicesOf('camera', all).map((device) => device.deviceId);
  const next = wishesFor(ids[(ids.indexOf(deviceId ?? '') + 1) % ids.length] ?? '');
  if (facingMode !== 'user' && facingMode !== 'environment') return next;
  return [{ facingMode: { exact: facingMode === 'user' ? 'environment' : 'user' } }, ...next];
}

/** Whether the microphone is to be opened anew, after devices were connected or removed. */
export function hasBetterMicrophone(change: {
  readonly before: readonly Device[];
  readonly now: readonly Device[];
  readonly chosen: string;
  readonly isOn: boolean;
}): boolean {
  const before = devicesOf('microphone', change.before);
  const now = devicesOf('microphone', change.now);
  const isNew = ({ deviceId }: Device) => !before.some((it) => it.deviceId === deviceId);
  if (!change.isOn) return now.some(isNew);
  const chosen = now.find(({ deviceId }) => deviceId === change.chosen);
  if (chosen !== undefined) return isNew(chosen);
  // Chromium keeps the id `default` for the system's choice, and changes its group.
  const [was, is] = [before[0], now[0]];
  return !!was && !!is && (was.deviceId !== is.deviceId || was.groupId !== is.groupId);
}
