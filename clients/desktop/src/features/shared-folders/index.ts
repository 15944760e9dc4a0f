// Keeps directories in sync on several devices.

export const commands = {
  folders: async () => (await import('./folders-command.ts')).foldersCommand,
};
export const requests = async () => (await import('./requests.ts')).FOLDERS;
export const windowRequests = async () =>
  (await import('./window/window-requests.ts')).FOLDER_SCREENS;
export const service = () => import('./service.ts');
export const library = async () => (await import('./library.ts')).library;
