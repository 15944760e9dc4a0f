// Converts the text formatting and the times of imported messages, which differ from those of Rockpool's own messages.

/** WhatsApp has one star for bold and one tilde for struck text, where Markdown has two. */
export function asMarkdown(text: string): string {
  return text.replace(
    /(?<=^|[\s(])([*~])([^\s*~](?:[^*~\n]*[^\s*~])?)\1(?=$|[\s).,:;!?])/gu,
    '$1$1$2$1$1',
  );
}

/**
 * An export has wall-clock times without a time zone. A fixed date is used, because on the real date the reader's zone
 * may skip that hour for daylight saving.
 */
export function clockTimeMs(time: string): number {
  return Date.parse(`2001-01-15${time.slice(10)}`);
}
