import { countdownInWords } from '../../../ui/words.ts';

/** In whole seconds, like the position of a player, but never 0. */
export function durationInWords(durationMs: number): string {
  return countdownInWords(Math.max(1, Math.floor(durationMs / 1000)) * 1000);
}
