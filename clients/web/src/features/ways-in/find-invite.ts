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
  // Removes the `>` that e-mail puts before each quoted line. Any whitespace may precede it, because a text field turns
  // line breaks into spaces.
  const text = pasted.slice(0, PASTED_CHARS_MAX).replace(/\s>+/g, ' ');
  // Outlook and Google wrap links in redirect URLs, which percent-encode the whole link, including its `#`.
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
 * Line breaks may have split the link, and only decoding shows where it ends, so pieces are joined one by one until the
 * invite decodes. A link from a newer version is accepted too, because the engine has an error message for it.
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

/** Returns the host of the URL at the end of `text`. The scheme is optional, because some apps leave it out. */
function hostAtEnd(text: string): string | undefined {
  const [, ...afterSchemes] = text.split(/https?:\/\//i);
  const address = afterSchemes.at(-1)?.replace(/\s/g, '') ?? text.split(/[\s(<"']/).at(-1);
  return address?.split(/[/?]/)[0]?.toLowerCase() || undefined;
}
