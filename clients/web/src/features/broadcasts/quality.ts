// Lowers the bit rate of a broadcast fast while the source's uplink is too slow, and raises it slowly afterwards.

export interface Quality {
  /** The fraction of the full bit rate that is used. */
  readonly share: number;
  /** The time since the last step up or down. A step down resets the time even if the share is already at its minimum. */
  readonly seconds: number;
}

const SHARE_MIN = 0.1;
/** A lowered bit rate needs this long to take effect, so the rate is not lowered again sooner. */
const LOWER_AFTER_SECONDS = 3;
const RAISE_AFTER_SECONDS = 15;

/** This function must be called every second. */
export function nextQuality({ share, seconds }: Quality, isCongested: boolean): Quality {
  if (isCongested && seconds >= LOWER_AFTER_SECONDS)
    return { share: Math.max(SHARE_MIN, share * 0.6), seconds: 0 };
  if (seconds >= RAISE_AFTER_SECONDS && share < 1)
    return { share: Math.min(1, share * 1.25), seconds: 0 };
  return { share, seconds: seconds + 1 };
}
