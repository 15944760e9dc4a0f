// Reads the link that `rockpool open` is called with. Any web page can make a browser pass one, so only invites and
// places are accepted, and nothing of the link is used except the server's name and the fragment.

import { UsageError } from '@rockpool/cli';
import { readArrival } from '@rockpool/client-core/window';
import { AgentError } from '../../platform/agent-errors.ts';
import { originOf } from '../../platform/settings.ts';

const LINK_CHARACTERS_MAX = 8_192;
/** A link of the web client, or the same with `rockpool` as its scheme. */
const LINK = /^(rockpool|https?):\/\/([a-z0-9.:[\]-]{1,260})\/?(?:#([!-~]*))?$/i;
/** Matches the pool or message in a fragment, and leaves out any dialog that the fragment names. */
const PLACE = /^\/(pools(\/\w{1,64}(\/messages\/[\w-]{1,200})?)?)?/;

export interface OpenedLink {
  readonly origin: string;
  readonly fragment?: string;
}

/** Throws WINDOW_LINK_UNKNOWN. */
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
