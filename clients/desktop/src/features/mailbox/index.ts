// Registers the mailbox feature, which delivers between devices that are not online at the same time. The command is
// `rockpool pools mailbox`, because `rockpool mailbox` runs the server.

export const requests = async () => (await import('./requests.ts')).MAILBOX;
export const service = () => import('./service.ts');
export const events = async () => (await import('./events.ts')).events;
export const library = async () => (await import('./library.ts')).library;
