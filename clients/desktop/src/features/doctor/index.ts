// Provides `rockpool status` and `rockpool doctor`, which report whether this device is well connected.

export const commands = {
  status: async () => (await import('./status-command.ts')).statusCommand,
  doctor: async () => (await import('./doctor-command.ts')).doctorCommand,
};
export const requests = async () => (await import('./requests.ts')).DOCTOR;
export const service = () => import('./service.ts');
