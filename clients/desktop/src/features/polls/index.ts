// Registers polls, in which members vote on a question. The engine declares the actions for programs, so this feature
// needs no requests or library calls.

export const commands = {
  polls: async () => (await import('./polls-command.ts')).pollsCommand,
};
export const events = async () => (await import('./events.ts')).events;
