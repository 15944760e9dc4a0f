// Defines the errors of `rockpool/room`. They are separate from ERRORS, because apps need no other errors, and
// Rockpool's own clients never show an app's errors.

const entry = (message: string, remedy: string) => ({ message, remedy });
const APPROVE = 'Call join again. A program needs a new pass from rockpool pools app-pass.';

export const APP_ERRORS = {
  APP_ORIGIN: entry(
    'These servers do not allow apps from this origin.',
    'Whoever runs them adds the origin to ROCKPOOL_APP_ORIGINS.',
  ),
  APP_REFUSED: entry('The app was not approved.', 'Call join again to ask once more.'),
  APP_PASS_INVALID: entry('There is no valid pass for this app and these servers.', APPROVE),
  APP_PASS_EXPIRED: entry('The pass has expired.', APPROVE),
  APP_PASS_ENDED: entry('The pass has ended, or its device, membership or account has.', APPROVE),
  APP_CHAIN: entry("The servers' list of members does not match what was signed.", APPROVE),
  APP_ROOM_FULL: entry('The room has 16 peers.', 'Wait until one leaves, or use another room.'),
  APP_RATE: entry('This app has asked the servers too often.', 'Try again in a minute.'),
  APP_VERSION: entry(
    'The module and the servers do not understand each other.',
    'Load the module from the servers, at /room.js, or install their version of the package.',
  ),
  APP_TOO_LARGE: entry('The message is larger than 16 MiB.', 'Send it in parts.'),
  APP_USAGE: entry('The call is not valid.', 'See docs/programming/apps.md.'),
  APP_UNREACHABLE: entry(
    'The servers cannot be reached.',
    'Check the address and the network, then call join again.',
  ),
  APP_PEER_LEFT: entry(
    'The peer is not in the room.',
    'Send the message again after the next join event of that peer.',
  ),
  APP_CLOSED: entry('The room is closed.', 'Call join again.'),
} as const;
export type AppErrorCode = keyof typeof APP_ERRORS;

export interface AppRefusal {
  readonly ok: false;
  readonly code: AppErrorCode;
  readonly detail: string;
}
export type AppResult<T> = { readonly ok: true; readonly value: T } | AppRefusal;

export function refuseApp(code: AppErrorCode, detail: string): AppRefusal {
  return { ok: false, code, detail };
}
