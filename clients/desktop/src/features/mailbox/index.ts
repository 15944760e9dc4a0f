// Delivery without being online together. Its command is `rockpool pools mailbox`, because `rockpool mailbox` is the server's.

export const requests = async () => (await import('./requests.ts')).MAILBOX;
export const service = () => import('./service.ts');
export const events = async () => (await import('./events.ts')).events;
export const library = async () => (await import('./library.ts')).library;
