/** One text of the three parts of a share. Apps often repeat the title or the link in the text. */
export function sharedText(title: string, text: string, url: string): string {
  const parts = [text.includes(title) ? '' : title, text, text.includes(url) ? '' : url];
  return parts
    .map((part) => part.trim())
    .filter((part) => part !== '')
    .join('\n');
}
