// Builds the message text for content that another app has shared.

/**
 * Joins the title, text and URL of a share. The title or URL is omitted if the text contains it, because apps often
 * repeat them there.
 */
export function sharedText(title: string, text: string, url: string): string {
  const parts = [text.includes(title) ? '' : title, text, text.includes(url) ? '' : url];
  return parts
    .map((part) => part.trim())
    .filter((part) => part !== '')
    .join('\n');
}
