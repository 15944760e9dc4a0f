// Shortens a long message, which is shown collapsed until the person presses "Show all".

import { splitAtLinks } from './text-links.ts';

export const FOLDED_LINES = 30;
export const FOLDED_CHARACTERS = 2_000;

/**
 * Returns the beginning of a long text, or undefined if the text is shown whole. Only texts of over twice the folded size
 * are folded, so that "Show all" never reveals just a few lines.
 */
export function foldedText(text: string): string | undefined {
  const lines = text.split('\n', 2 * FOLDED_LINES + 1);
  if (lines.length <= 2 * FOLDED_LINES && text.length <= 2 * FOLDED_CHARACTERS) return undefined;
  const whole = lines.slice(0, FOLDED_LINES).join('\n');
  const cut = whole.slice(0, FOLDED_CHARACTERS).replace(/\p{Surrogate}$/u, '');
  // Drop a link at the cut, because a shortened link would lead somewhere else.
  const last = cut === whole ? undefined : splitAtLinks(cut).at(-1);
  const beginning = (last?.href === undefined ? cut : cut.slice(0, last.start)).trimEnd();
  const isInCode = (beginning.match(/^```[\w+#-]*$/gm)?.length ?? 0) % 2 === 1;
  return isInCode ? `${beginning}\n…\n\`\`\`` : `${beginning}\n…`;
}
