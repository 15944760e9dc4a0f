// Loaded once this device has an account, with all that pools need. The first page of a new person needs none of it.

export {
  pushKey,
  setNotifyLevel,
  setPushSubscription,
  setQuietHours,
} from './notification-actions.ts';
export { saveEntry, setPicture, shareDraft } from './own-actions.ts';
export { OwnDevices } from './own-devices.ts';
export { createSwarm } from './own-files.ts';
