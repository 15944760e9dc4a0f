// Shows the web client's interface in a window, for the account of the agent.

export const commands = {
  open: async () => (await import('./open-command.ts')).openCommand,
};
export const requests = async () => (await import('./requests.ts')).WINDOW;
export const windowRequests = async () => (await import('./window-requests.ts')).CHOICES;
export const service = () => import('./service.ts');
