// Asks questions on which the members vote. The engine declares the actions for programs, so polls need no requests or calls here.

export const commands = {
  polls: async () => (await import('./polls-command.ts')).pollsCommand,
};
export const events = async () => (await import('./events.ts')).events;
