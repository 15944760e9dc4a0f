// Finds the secret in the fragment of a link that may have been mangled. Messengers, mail and paper add punctuation,
// line breaks, percent-encoding, tracking parameters or a second copy of the link.

/** Decoding is repeated, because mail programs may encode a link that is already percent-encoded. */
const DECODINGS_MAX = 3;
/** Only this many characters of a fragment are examined. Browsers allow longer fragments, but secrets are short. */
const CHARS_MAX = 8_192;
/** Matches the line breaks that mail inserts (RFC 2045 section 6.7), and invisible characters. */
const LINE_BREAKS = /=?\s+|[\u00ad\u200b-\u200f\u2060\ufeff]/g;
/**
 * Markdown emphasis can leave `_` after a link, but a secret may itself end with `_` or `-`. The secret is therefore
 * tried as it is, and with up to this many such characters removed.
 */
const TRAILING_MARKS_MAX = 2;

/**
 * Returns each possible reading of a fragment, either `kind=secret` or a secret alone. The caller uses the first
 * reading that it can decode.
 */
export function possibleSecrets(fragment: string): readonly string[] {
  const [text = ''] = percentDecoded(fragment.slice(0, CHARS_MAX))
    .replace(/^[\s#]+/, '')
    .split(/https?:\/\//i);
  const secrets = [text.replace(LINE_BREAKS, ''), text.trim().split(/\s/)[0] ?? ''].flatMap(
    (one) => {
      const [whole = ''] = /^(?:[a-z]+=)?[\w-]*/.exec(one) ?? [];
      const shorter = Array.from({ length: TRAILING_MARKS_MAX }, (_, i) => whole.slice(0, -1 - i));
      return [whole, ...shorter.filter((_, i) => /[_-]/.test(whole.at(-1 - i) ?? ''))];
    },
  );
  return [...new Set(secrets)];
}

export function percentDecoded(text: string): string {
  let last = text;
  for (let times = 0; times < DECODINGS_MAX && last.includes('%'); times++) {
    // Characters are decoded one at a time, so that an invalid sequence stays unchanged.
    last = last.replace(/%([0-7][0-9a-f])/gi, (_, hex) => String.fromCharCode(parseInt(hex, 16)));
  }
  return last;
}
