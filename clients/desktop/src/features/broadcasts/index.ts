// Lets a program be the source of a broadcast.

export const requests = async () => (await import('./requests.ts')).BROADCASTS;
export const library = async () => (await import('./library.ts')).library;
