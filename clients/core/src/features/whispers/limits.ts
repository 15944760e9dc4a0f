// The limits of this feature. Each name ends with its unit.

/** How long a device waits before it grants the keys of whispers to new devices: at first, and at most. */
export const WRAP_DELAY_MS = 2_000;
export const WRAP_DELAY_MAX_MS = 3_600_000;
/** A device that arrived within this time before a whisper may lack its slot, and gets a grant. */
export const UNHEARD_DEVICE_MS = 24 * 3_600_000;
