// Detects whether the page runs on a phone, or on iOS.

/** The screen's shorter side decides, because a phone may be held sideways. */
export function isPhone(): boolean {
  return matchMedia('(pointer: coarse)').matches && Math.min(screen.width, screen.height) < 768;
}

/** Returns true in any browser on an iPhone or iPad. Only these devices have both `navigator.standalone` and a touch screen. */
export function isIos(): boolean {
  return 'standalone' in navigator && navigator.maxTouchPoints > 0;
}
