// Decides where the reverse proxy of `rockpool up` sends a request. All functions are pure.

import { NOTIFY_PATH, NOTIFY_REQUEST_BYTES_MAX } from '@rockpool/protocol/push';
import { isLocalhost } from '../host-name.ts';
import { USUAL_BODY_BYTES_MAX } from '../http/short-body.ts';
import { BODY_BYTES_MAX } from '../mailbox/requests.ts';
import { ENDED_BYTES_MAX, ENDED_PATH } from '../node-messages/ended-backups.ts';

export type ReverseProxyRoute =
  /**
   * Requests to a loopback IP address are redirected to localhost, because WebAuthn works with that name but not with
   * an address.
   */
  | { readonly kind: 'redirect'; readonly location: string }
  /** The request's Host header has a name that the proxy does not serve. */
  | { readonly kind: 'foreign' }
  | { readonly kind: 'node'; readonly name: string; readonly path: string }
  | { readonly kind: 'any'; readonly path: string };

/** A phone downloads the certificate of `--phone` from this path, to install it. */
export const AUTHORITY_PATH = '/rockpool.crt';

const NODE_PATH = /^\/n\/([A-Za-z0-9-]{1,16})(\/.*)?$/s;

export function routeRequest(
  host: string | undefined,
  url: string,
  publicPort: number,
  publicHost = 'localhost',
): ReverseProxyRoute {
  const name = hostName(host ?? 'localhost');
  // The path gets exactly one leading slash, because "//evil.example" in a Location header would lead to another
  // origin.
  const path = `/${url.replace(/^\/+/, '')}`;
  const isLocal = isLocalhost(publicHost);
  if (isLocal && isLoopbackAddress(name)) {
    return { kind: 'redirect', location: `http://${publicHost}:${publicPort}${path}` };
  }
  if (name !== publicHost && !(isLocal && isLocalhost(name))) return { kind: 'foreign' };
  const node = NODE_PATH.exec(path);
  if (node?.[1] === undefined) return { kind: 'any', path };
  return { kind: 'node', name: node[1], path: node[2] ?? '/' };
}

export function isMailboxPath(path: string): boolean {
  return /^\/mailbox([/?]|$)/.test(path);
}

/** Returns the size of the largest body that a node or the mailbox accepts at this URL, which may begin with /n/NAME. */
export function bodyBytesMaxOf(url: string): number {
  const [path = ''] = (NODE_PATH.exec(url)?.[2] ?? url).split('?', 1);
  if (path === NOTIFY_PATH) return NOTIFY_REQUEST_BYTES_MAX;
  if (path === ENDED_PATH) return ENDED_BYTES_MAX;
  const named = Object.entries(BODY_BYTES_MAX).find(([name]) => path.endsWith(`/${name}`));
  return isMailboxPath(path) && named ? named[1] : USUAL_BODY_BYTES_MAX;
}

export function hostName(host: string): string {
  return host.replace(/:\d+$/, '').toLowerCase();
}

function isLoopbackAddress(name: string): boolean {
  return /^127\.\d+\.\d+\.\d+$/.test(name) || name === '[::1]';
}
