// Finds an invite link in a text that a person has pasted.

import { percentDecoded, possibleSecrets } from '@rockpool/client-core';
import { decodeInviteLink } from '@rockpool/protocol';

const PASTED_CHARS_MAX = 8_192;
/** Only this many `#` characters in a text are tried as the start of an invite. */
const FRAGMENTS_MAX = 16;
/** Line breaks may have cut a fragment into at most this many pieces. */
const PIECES_MAX = 24;

export type FoundInvite =
  | { readonly kind: 'here'; readonly fragment: string }
  | { readonly kind: 'elsewhere'; readonly host: string }
  | { readonly kind: 'none' };

/** `ownHost` includes the port, as `location.host` does. */
export function findInvite(pasted: string, ownHost: string): FoundInvite {
  // Quote marks are removed, because e-mail puts `>` before each quoted line, and a text field turns line breaks into
  // spaces.
  const text = pasted.slice(0, PASTED_CHARS_MAX).replace(/\s>+/g, ' ');
  // The redirects of Outlook and Google have the whole link percent-encoded, with its `#`.
  const parts = percentDecoded(text).split('#', FRAGMENTS_MAX + 1);
  let found: FoundInvite = { kind: 'none' };
  for (const [at, after] of parts.slice(1).entries()) {
    const fragment = inviteAtStart(after);
    if (fragment === undefined) continue;
    const host = hostAtEnd(parts[at] ?? '') ?? ownHost;
    if (host === ownHost) return { kind: 'here', fragment };
    found = { kind: 'elsewhere', host };
  }
  return found;
}

/**
 * Joins more and more pieces until the invite decodes, because only decoding tells a piece of the link from the word
 * after it. A link from a newer version is accepted, because the engine explains that case.
 */
function inviteAtStart(text: string): string | undefined {
  const pieces = text.split(/\s+/, PIECES_MAX);
  return pieces
    .flatMap((_, last) => possibleSecrets(pieces.slice(0, last + 1).join('\n')))
    .find((secret) => {
      const invite = decodeInviteLink(secret);
      return invite.ok || invite.isNewer;
    });
}

/** Some apps show a link without its scheme. */
function hostAtEnd(text: string): string | undefined {
  const [, ...afterSchemes] = text.split(/https?:\/\//i);
  const address = afterSchemes.at(-1)?.replace(/\s/g, '') ?? text.split(/[\s(<"']/).at(-1);
  return address?.split(/[/?]/)[0]?.toLowerCase() || undefined;
}
