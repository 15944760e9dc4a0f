// Defines the limits of the whispers feature. Each name ends with its unit.

/**
 * A device waits before it wraps the keys of whispers for new devices. The delay starts at WRAP_DELAY_MS and grows to
 * at most WRAP_DELAY_MAX_MS.
 */
export const WRAP_DELAY_MS = 2_000;
export const WRAP_DELAY_MAX_MS = 3_600_000;
/**
 * A device that was added within this time before a whisper may have no slot in the whisper, so the device gets a
 * wrapped key.
 */
export const UNHEARD_DEVICE_MS = 24 * 3_600_000;
