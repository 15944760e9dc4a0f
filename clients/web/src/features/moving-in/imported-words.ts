// Converts the text formatting and the times of imported messages, which differ from those of Rockpool's own messages.

/** WhatsApp has one star for bold and one tilde for struck text, where Markdown has two. */
export function asMarkdown(text: string): string {
  return text.replace(
    /(?<=^|[\s(])([*~])([^\s*~](?:[^*~\n]*[^\s*~])?)\1(?=$|[\s).,:;!?])/gu,
    '$1$1$2$1$1',
  );
}

/**
 * Returns a timestamp that shows an export's time of day, which has no time zone. The date is a fixed one, because on
 * the real date that hour may not exist in the reader's zone, due to daylight saving.
 */
export function clockTimeMs(time: string): number {
  return Date.parse(`2001-01-15${time.slice(10)}`);
}
