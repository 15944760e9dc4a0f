// Limits how fast and when this device transfers files.

export const commands = {
  limits: async () => (await import('./limits-command.ts')).limitsCommand,
};
export const requests = async () => (await import('./requests.ts')).LIMITS;
export const windowRequests = async () => (await import('./window-requests.ts')).WINDOW_LIMITS;
export const service = () => import('./service.ts');
