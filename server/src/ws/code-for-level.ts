// Released clients show an unknown error code as a fault of the server. They get the nearest code that they know.

import type { ErrorCode } from '@rockpool/protocol';

const LEVEL_1_CODES: Partial<Record<ErrorCode, ErrorCode>> = {
  AUTH_CLOSED: 'AUTH_ADMISSION',
  AUTH_SUSPENDED: 'AUTH_DEVICE_UNKNOWN',
};

export function codeForLevel(code: ErrorCode, level: number): ErrorCode {
  if (code === 'AUTH_DELETED' && level < 3) return codeForLevel('AUTH_SUSPENDED', level);
  return level < 2 ? (LEVEL_1_CODES[code] ?? code) : code;
}
