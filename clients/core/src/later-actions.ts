// Loaded when somebody first needs one of them.

export { addPasskey, createPasskey, removePasskey } from './features/account/change-account.ts';
export { closeAccount } from './features/account/close-account.ts';
export { completeRemovals, shutOutDevices } from './features/account/shut-out.ts';
export { administer } from './features/admin/admin.ts';
export { addServerAnchor, findServerAnchor } from './features/always-on/server-anchor.ts';
export { exportPools } from './features/archive/export-pools.ts';
export { importPools } from './features/archive/import-pools.ts';
export { checkConnection } from './features/doctor/doctor.ts';
export { handOver } from './features/hand-over/hand-over.ts';
export { endMembership, setRole, withdrawInvite } from './features/pools/take-back.ts';
export { findPaperKeyUse, undoPaperKeyUse } from './features/recovery/undo-paper-key-use.ts';
export { replaceExposedKeys } from './identity/replace-exposed-keys.ts';
