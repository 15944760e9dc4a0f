// Parses the link that `rockpool open` is called with. Any web page can make a browser pass such a link, so only links
// to invites, pools and messages are accepted, and only the server's name and the fragment are used.

import { UsageError } from '@rockpool/cli';
import { readArrival } from '@rockpool/client-core/window';
import { AgentError } from '../../platform/agent-errors.ts';
import { originOf } from '../../platform/settings.ts';

const LINK_CHARACTERS_MAX = 8_192;
/** Matches a link of the web client, or the same link with the scheme `rockpool`. */
const LINK = /^(rockpool|https?):\/\/([a-z0-9.:[\]-]{1,260})\/?(?:#([!-~]*))?$/i;
/** Matches the pool or message in a fragment, but not any dialog that the fragment names. */
const PLACE = /^\/(pools(\/\w{1,64}(\/messages\/[\w-]{1,200})?)?)?/;

export interface OpenedLink {
  readonly origin: string;
  readonly fragment?: string;
}

/** Throws WINDOW_LINK_UNKNOWN if the link is not accepted. */
export function readLink(text: string): OpenedLink {
  const match = text.length > LINK_CHARACTERS_MAX ? null : LINK.exec(text.trim());
  if (match === null) throw new AgentError('WINDOW_LINK_UNKNOWN');
  const [, scheme = '', host = '', fragment = ''] = match;
  const origin = checkedOrigin(scheme.toLowerCase() === 'rockpool' ? host : `${scheme}://${host}`);
  if (fragment === '') return { origin };
  const [place] = PLACE.exec(fragment) ?? [];
  if (place !== undefined) return { origin, fragment: place };
  if (readArrival(fragment).kind !== 'invite') throw new AgentError('WINDOW_LINK_UNKNOWN');
  return { origin, fragment };
}

function checkedOrigin(address: string): string {
  try {
    return originOf(address);
  } catch (cause) {
    throw cause instanceof UsageError ? new AgentError('WINDOW_LINK_UNKNOWN') : cause;
  }
}
