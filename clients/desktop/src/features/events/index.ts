// Plans, lists and answers events. The engine declares the actions for programs, so events need no requests or calls here.

export const commands = {
  events: async () => (await import('./events-command.ts')).eventsCommand,
};
export const events = async () => (await import('./events.ts')).events;
