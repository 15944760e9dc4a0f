/** What to do if a passkey gives no secret, or a wrong one. */
export const PASSKEY_FAILURES = {
  cancelled: {
    message: 'The passkey was not used.',
    remedy: 'Try again, and confirm with your passkey.',
  },
  unsupported: {
    message: 'This passkey cannot lock a browser.',
    remedy:
      'Use one that is kept elsewhere: on a phone, on a security key or in another password manager. You can add it under “Your devices and account”.',
  },
  other: {
    message: 'This passkey does not open the lock.',
    remedy: 'Use the passkey with which you locked this browser.',
  },
} as const;
