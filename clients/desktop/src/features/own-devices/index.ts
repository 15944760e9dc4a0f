// Lists and changes the person's devices and passkeys, and shares a clipboard between the devices.

export const commands = {
  devices: async () => (await import('./devices-command.ts')).devicesCommand,
  copy: async () => (await import('./clipboard-commands.ts')).copyCommand,
  paste: async () => (await import('./clipboard-commands.ts')).pasteCommand,
};
export const requests = async () => ({
  ...(await import('./requests.ts')).DEVICES,
  ...(await import('./add-requests.ts')).ADDING,
  ...(await import('./clipboard-requests.ts')).CLIPBOARD,
});
export const service = () => import('./service.ts');
