/** Whether the person mainly uses a finger, and so types on a keyboard that covers a part of the screen. */
export function isTouchScreen(): boolean {
  return matchMedia('(pointer: coarse)').matches;
}
