// Offers, downloads and saves the files of pools, and makes links to them.

export const commands = {
  send: async () => (await import('./send-command.ts')).sendCommand,
  receive: async () => (await import('./receive-command.ts')).receiveCommand,
  files: async () => (await import('./files-command.ts')).filesCommand,
};
export const requests = async () => (await import('./requests.ts')).FILES;
export const windowRequests = async () => (await import('./window-requests.ts')).SAVING;
export const service = () => import('./service.ts');
export const library = async () => (await import('./library.ts')).library;
