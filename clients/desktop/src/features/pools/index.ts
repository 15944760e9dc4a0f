// Creates, joins and changes pools, and notifies owners of reports about devices that broke the rules.

export const commands = {
  pools: async () => (await import('./pools-command.ts')).poolsCommand,
};
export const requests = async () => (await import('./requests.ts')).POOLS;
export const service = () => import('./service.ts');
export const library = async () => (await import('./library.ts')).library;
