// Exports all pools to a directory, and imports them from one.

export const commands = {
  export: async () => (await import('./export-command.ts')).exportCommand,
  import: async () => (await import('./import-command.ts')).importCommand,
};
export const requests = async () => (await import('./requests.ts')).ARCHIVE;
