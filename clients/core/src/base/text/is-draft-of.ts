/** Enough to tell one text from another. */
const COMPARED_WORDS_MAX = 50;

/** @internal Whether a message has over half of a draft's words. The text may have been edited before it was sent. */
export function isDraftOf(draft: string, message: string): boolean {
  const words = draft.toLowerCase().split(/\s+/, COMPARED_WORDS_MAX).filter(Boolean);
  const text = message.toLowerCase();
  return 2 * words.filter((word) => text.includes(word)).length > words.length;
}
