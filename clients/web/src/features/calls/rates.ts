// How much each track of a call may send. A device sends a copy to each other one, so the copies share its uplink. Below these
// limits, the browser lowers the rate by itself when a path is slow.

export type Slot = 'microphone' | 'camera' | 'screen';
/** In the order of the media sections. */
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
  // A face is small beside a shared screen. Among many callers it may be large, but each copy is encoded on its own.
  const amongMany = copies > 2 ? 1.5 : 1;
  return {
    maxBitrate: Math.round(CAMERA_BITS_PER_SECOND / copies / (hasScreen ? 4 : 1)),
    scaleResolutionDownBy: hasScreen ? 2 : amongMany,
  };
}
