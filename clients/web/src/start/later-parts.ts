// What the first page does not need, so that it loads sooner.

export { openLocked } from '../features/account/lock/open-locked.tsx';
export { PairThisDevice } from '../features/account/pair-this-device.tsx';
export { AccountClosed } from '../features/account/welcome/account-closed.tsx';
export { BorrowedWelcome } from '../features/account/welcome/borrowed-welcome.tsx';
export { PaperKeySignIn } from '../features/account/welcome/paper-key-sign-in.tsx';
export { PhoneWelcome } from '../features/account/welcome/phone-welcome.tsx';
export { endNotifications } from '../platform/adapters/notifications.ts';
export { SignedIn } from './signed-in.tsx';
