// Shows the agent as an icon in the system's tray, and notifies the person of new messages while no window is open.

export const service = () => import('./service.ts');
