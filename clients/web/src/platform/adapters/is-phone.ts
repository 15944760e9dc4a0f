/** The screen's shorter side decides, because a phone may be held sideways. */
export function isPhone(): boolean {
  return matchMedia('(pointer: coarse)').matches && Math.min(screen.width, screen.height) < 768;
}

/** An iPhone or iPad, with any browser. Only they have `standalone` and a touch screen. */
export function isIos(): boolean {
  return 'standalone' in navigator && navigator.maxTouchPoints > 0;
}
