// Lists and changes the person's devices and passkeys.

export const commands = {
  devices: async () => (await import('./devices-command.ts')).devicesCommand,
};
export const requests = async () => (await import('./requests.ts')).DEVICES;
export const service = () => import('./service.ts');
