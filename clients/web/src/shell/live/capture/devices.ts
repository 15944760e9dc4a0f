// Decides which microphone, camera and speaker to use.

export type Sensor = 'microphone' | 'camera';
export type DeviceKind = Sensor | 'speaker';
export type Device = Pick<MediaDeviceInfo, 'kind' | 'deviceId' | 'groupId' | 'label'>;

const BROWSER_KINDS = { microphone: 'audioinput', camera: 'videoinput', speaker: 'audiooutput' };

/** Lists the devices of one kind, the default first. The list is empty until the person grants access. */
export function devicesOf(kind: DeviceKind, all: readonly Device[]): readonly Device[] {
  return all.filter((device) => device.kind === BROWSER_KINDS[kind] && device.label !== '');
}

/**
 * Returns the chosen device's id if the device is connected, and otherwise the empty id, which stands for the system's
 * default.
 */
export function connectedChoice(kind: DeviceKind, all: readonly Device[], chosen: string): string {
  return devicesOf(kind, all).some(({ deviceId }) => deviceId === chosen) ? chosen : '';
}

/** The system's default device is the fallback, because a device that was chosen earlier may be gone. */
export function constraintsFor(chosen: string): readonly MediaTrackConstraints[] {
  return chosen === '' ? [{}] : [{ deviceId: { exact: chosen } }, {}];
}

/** A phone has several rear cameras, so it switches by `facingMode`. A computer switches to its next camera. */
export function constraintsToFlip(
  all: readonly Device[],
  { facingMode, deviceId }: MediaTrackSettings,
): readonly MediaTrackConstraints[] {
  const ids = devicesOf('camera', all).map((device) => device.deviceId);
  const next = constraintsFor(ids[(ids.indexOf(deviceId ?? '') + 1) % ids.length] ?? '');
  if (facingMode !== 'user' && facingMode !== 'environment') return next;
  return [{ facingMode: { exact: facingMode === 'user' ? 'environment' : 'user' } }, ...next];
}

/** Returns true if the microphone should be reopened after devices were connected or removed. */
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
  // When the default device changes, Chromium keeps the id `default` and changes only the `groupId`.
  const [was, is] = [before[0], now[0]];
  return !!was && !!is && (was.deviceId !== is.deviceId || was.groupId !== is.groupId);
}
