/* Errors that can prevent the STUN server from starting. */

const entry = (message: string, remedy: string) => ({ message, remedy });

export const STUN_ERRORS = {
  STUN_PORT_IN_USE: entry(
    'Another program uses the STUN port.',
    'Stop it, or set ROCKPOOL_STUN_PORT (rockpool stun: --port; docker compose: STUN_PORT in .env).',
  ),
  STUN_PORT_FORBIDDEN: entry(
    'This user may not listen on the STUN port.',
    'Choose a port above 1023 with ROCKPOOL_STUN_PORT.',
  ),
  STUN_SHARING_UNSUPPORTED: entry(
    'This system cannot share a port between processes.',
    'Set ROCKPOOL_STUN_SHARE_PORT=no and give each node its own ROCKPOOL_STUN_PORT.',
  ),
  STUN_DISCOVERY_ADDRESSES: entry(
    'A second STUN port needs exactly two addresses of one family.',
    'Name both in ROCKPOOL_STUN_ADDRESS, or leave out ROCKPOOL_STUN_ALTERNATE_PORT.',
  ),
  STUN_ADDRESS_UNAVAILABLE: entry(
    'An address for STUN is not an address of this machine.',
    'Correct ROCKPOOL_STUN_ADDRESS; if it is empty, STUN uses all addresses.',
  ),
} as const;

export type StunErrorCode = keyof typeof STUN_ERRORS;

/** Thrown by startStunServer. */
export class StunError extends Error {
  readonly code: StunErrorCode;

  constructor(code: StunErrorCode, detail: string, options?: ErrorOptions) {
    const { message, remedy } = STUN_ERRORS[code];
    super(`${message} (${detail}) ${remedy} (${code})`, options);
    this.name = 'StunError';
    this.code = code;
  }
}

/** Receives warnings for the operator. The server never logs single datagrams. */
export interface StunLogger {
  warn(fields: Readonly<Record<string, unknown>>, message: string): void;
}
