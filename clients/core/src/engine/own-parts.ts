// Loaded once this device has an account, with all that pools need. The first page of a new person needs none of it.

export { createSwarm } from '../features/files/files.ts';
export {
  pushKey,
  setNotifyLevel,
  setPushSubscription,
  setQuietHours,
} from '../features/notifications/notifications.ts';
export { saveEntry, setPicture, shareDraft } from '../features/own-devices/own-actions.ts';
export { OwnDevices } from '../features/own-devices/own-devices.ts';
