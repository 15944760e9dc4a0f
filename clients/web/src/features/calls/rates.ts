// The bit rate limits for a call's tracks. A device sends a copy of each track to every other device, so the copies
// share its uplink. Below these limits, the browser lowers the rate by itself on a slow connection.

export type Slot = 'microphone' | 'camera' | 'screen';
/** The slots are in the order of the SDP's media sections. */
export const SLOTS: readonly Slot[] = ['microphone', 'camera', 'screen'];

const CAMERA_BITS_PER_SECOND = 2_000_000;
const SCREEN_BITS_PER_SECOND = 3_000_000;

export function encodingOf(
  slot: Slot,
  others: number,
  hasScreen: boolean,
): RTCRtpEncodingParameters {
  const copies = Math.max(1, others);
  if (slot === 'microphone') return { priority: 'high' };
  if (slot === 'screen') return { maxBitrate: Math.round(SCREEN_BITS_PER_SECOND / copies) };
  // While the screen is shared, the camera is shown small, so its resolution is halved. With many callers it is reduced
  // because each copy is encoded separately, but only by a third, because it may still be shown large.
  const amongMany = copies > 2 ? 1.5 : 1;
  return {
    maxBitrate: Math.round(CAMERA_BITS_PER_SECOND / copies / (hasScreen ? 4 : 1)),
    scaleResolutionDownBy: hasScreen ? 2 : amongMany,
  };
}
