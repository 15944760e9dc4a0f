// Recognises the addresses that `rockpool up` uses without a public host name. Some features do not work at these
// addresses.

import { publicOrigin } from './adapters/agent-window.ts';
import { useView } from './services.ts';

/** Returns true if the public origin is on localhost, where no other device can open it. */
export function isOnLocalhost(): boolean {
  return `.${new URL(publicOrigin()).hostname}`.endsWith('.localhost');
}

/** Returns true if the public origin is an IP address on the local network, where browsers allow no passkeys. */
export function isAtPhoneAddress(): boolean {
  return /^https:\/\/[\d.:]+$/.test(publicOrigin());
}

/** Returns the origin at which a phone can open this Rockpool, or undefined if there is none. */
export function useOriginForPhone(): string | undefined {
  return useView().server.phoneOrigin ?? (isOnLocalhost() ? undefined : publicOrigin());
}
