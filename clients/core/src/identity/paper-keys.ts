// What the paper key needs, in one part that is loaded only when somebody uses it: the arithmetic of the curve is large.

export { addPaperKey, createPaperKey, removePaperKey } from '../features/recovery/paper-key.ts';
export { recoverAccount } from '../features/recovery/recover-account.ts';
