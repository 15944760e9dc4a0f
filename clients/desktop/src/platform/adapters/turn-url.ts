// Parses `turn:` URLs (RFC 7065). The native library supports TURN over UDP only.

const TURN_URL =
  /^turn:(?:\[([0-9A-Fa-f:.]{2,45})\]|([A-Za-z0-9.-]{1,253}))(?::(\d{1,5}))?(?:\?transport=udp)?$/;
/** This is the default port of TURN (RFC 7065, section 3.2). */
const TURN_PORT = 3478;

export interface TurnHost {
  readonly hostname: string;
  readonly port: number;
}

/** Returns undefined if the native library cannot use the server. */
export function parseTurnUrl(url: string): TurnHost | undefined {
  const [, address, name, port] = TURN_URL.exec(url) ?? [];
  const hostname = address ?? name;
  return hostname === undefined
    ? undefined
    : { hostname, port: Number(port ?? TURN_PORT) & 0xffff };
}
