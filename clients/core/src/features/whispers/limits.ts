// Defines the limits of the whispers feature. Each name ends with its unit.

/**
 * A device waits before it wraps the keys of whispers for new devices. The delay starts at WRAP_DELAY_MS and grows to
 * at most WRAP_DELAY_MAX_MS.
 */
export const WRAP_DELAY_MS = 2_000;
export const WRAP_DELAY_MAX_MS = 3_600_000;
/**
 * The author of a whisper may not have known of a device that was added less than this long before. Such a device may
 * be unable to decrypt the whisper, so the whisper's key is wrapped for it separately.
 */
export const NEW_DEVICE_MARGIN_MS = 24 * 3_600_000;
