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
  // The camera's resolution is halved beside a shared screen, where a face is shown small. With many callers it is
  // reduced less: a face may be shown large, but each copy is encoded separately.
  const amongMany = copies > 2 ? 1.5 : 1;
  return {
    maxBitrate: Math.round(CAMERA_BITS_PER_SECOND / copies / (hasScreen ? 4 : 1)),
    scaleResolutionDownBy: hasScreen ? 2 : amongMany,
  };
}
