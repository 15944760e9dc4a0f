// What the first page does not need, so that it loads sooner.

export { endNotifications } from '../adapters/notifications.ts';
export { PairThisDevice } from '../features/devices/pair-this-device.tsx';
export { AccountClosed } from '../features/welcome/account-closed.tsx';
export { BorrowedWelcome } from '../features/welcome/borrowed-welcome.tsx';
export { PaperKeySignIn } from '../features/welcome/paper-key-sign-in.tsx';
export { PhoneWelcome } from '../features/welcome/phone-welcome.tsx';
export { openLocked } from './open-locked.tsx';
export { SignedIn } from './signed-in.tsx';
