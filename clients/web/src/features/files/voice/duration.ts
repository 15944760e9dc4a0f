// Formats the duration of a voice message or video.

import { countdownInWords } from '../../../ui/words.ts';

/** The duration is rounded down to whole seconds, like a player's position, but is never shown as 0. */
export function durationInWords(durationMs: number): string {
  return countdownInWords(Math.max(1, Math.floor(durationMs / 1000)) * 1000);
}
