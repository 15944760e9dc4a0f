// The marks and times of imported messages, which differ from those of Rockpool's own.

/** WhatsApp has one star for bold and one tilde for struck text, where Markdown has two. */
export function asMarkdown(text: string): string {
  return text.replace(
    /(?<=^|[\s(])([*~])([^\s*~](?:[^*~\n]*[^\s*~])?)\1(?=$|[\s).,:;!?])/gu,
    '$1$1$2$1$1',
  );
}

/** An export has the time on the clock, without a zone. On its own day, the reader's zone may skip that hour. */
export function clockTimeMs(time: string): number {
  return Date.parse(`2001-01-15${time.slice(10)}`);
}
