// Loaded when somebody first needs one of them.

export { administer } from './administer.ts';
export { exportPools } from './archive/export-pools.ts';
export { importPools } from './archive/import-pools.ts';
export { checkConnection } from './check-connection.ts';
export { addPasskey, createPasskey, removePasskey } from './identity/change-account.ts';
export { closeAccount } from './identity/close-account.ts';
export { replaceExposedKeys } from './identity/replace-exposed-keys.ts';
export { addServerAnchor, findServerAnchor } from './identity/server-anchor.ts';
export { completeRemovals, shutOutDevices } from './identity/shut-out.ts';
export { endMembership, setRole, withdrawInvite } from './identity/take-back.ts';
export { findPaperKeyUse, undoPaperKeyUse } from './identity/undo-paper-key-use.ts';
export { handOver } from './nearby/hand-over.ts';
