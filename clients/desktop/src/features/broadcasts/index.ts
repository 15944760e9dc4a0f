// Lets a file, a stream or a program be the source of a broadcast.

export const commands = {
  broadcast: async () => (await import('./broadcast-command.ts')).broadcastCommand,
};
export const requests = async () => (await import('./requests.ts')).BROADCASTS;
export const library = async () => (await import('./library.ts')).library;
