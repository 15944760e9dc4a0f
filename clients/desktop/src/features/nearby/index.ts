// Sends files to a machine on the same network, without a server.

export const commands = {
  nearby: async () => (await import('./nearby-command.ts')).nearbyCommand,
};
export const requests = async () => (await import('./requests.ts')).NEARBY;
export const windowRequests = async () => (await import('./window-requests.ts')).WINDOW_NEARBY;
export const service = () => import('./service.ts');
