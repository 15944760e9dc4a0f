// Exports all pools to a directory, and imports them from one.

export const commands = {
  export: async () => (await import('./commands.ts')).exportCommand,
  import: async () => (await import('./commands.ts')).importCommand,
};
export const requests = async () => (await import('./requests.ts')).ARCHIVE;
export const windowRequests = async () => (await import('./window-requests.ts')).WINDOW_ARCHIVE;
