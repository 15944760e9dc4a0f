// The addresses of `rockpool up` without a public host name, at which not everything works.

import { publicOrigin } from './adapters/agent-window.ts';
import { useView } from './services.ts';

/** No other device can open this page's address. */
export function isOnLocalhost(): boolean {
  return `.${new URL(publicOrigin()).hostname}`.endsWith('.localhost');
}

/** An IP address on the local network, where browsers allow no passkeys. */
export function isAtPhoneAddress(): boolean {
  return /^https:\/\/[\d.:]+$/.test(publicOrigin());
}

/** Where a phone opens this Rockpool, if it can. */
export function useOriginForPhone(): string | undefined {
  return useView().server.phoneOrigin ?? (isOnLocalhost() ? undefined : publicOrigin());
}
