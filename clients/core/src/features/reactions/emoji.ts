// Recognises and normalises the single emoji of a reaction.

import { utf8 } from '@rockpool/protocol';
import { REACTION_BYTES_MAX } from '@rockpool/protocol/conversation';

const EMOJI_START = /^(?:\p{Extended_Pictographic}|\p{Regional_Indicator}|[\d#*]\ufe0f?\u20e3)/u;
const EMOJI_PARTS = /^[\p{Extended_Pictographic}\p{Emoji_Component}]+$/u;
const PLAIN_SYMBOL = /^\P{Emoji_Presentation}$/u;

let graphemes: Intl.Segmenter | undefined;

/**
 * Returns undefined unless the text is one emoji. A symbol such as ❤ gets its coloured form, so that both forms count
 * as the same reaction.
 */
export function asEmoji(typed: string): string | undefined {
  const text = typed.trim();
  if (utf8(text).length > REACTION_BYTES_MAX) return undefined;
  if (!EMOJI_START.test(text) || !EMOJI_PARTS.test(text)) return undefined;
  graphemes ??= new Intl.Segmenter();
  if (graphemes.segment(text).containing(0)?.segment !== text) return undefined;
  const symbol = text.replace(/\ufe0f$/, '');
  if ([...symbol].length > 1) return text;
  return PLAIN_SYMBOL.test(symbol) ? `${symbol}\ufe0f` : symbol;
}
