// Exports everything that the engine needs from a desktop computer, and the agent's errors.

export type { Keyring, KeyringFailure } from './platform/adapters/keyring.ts';
export { KeyringError, systemKeyring } from './platform/adapters/keyring.ts';
export type { PassphrasePort } from './platform/adapters/master-key.ts';
export { nativePeers } from './platform/adapters/peer-connections.ts';
export type { AgentErrorCode } from './platform/agent-errors.ts';
export { AGENT_ERRORS, AgentError } from './platform/agent-errors.ts';
export type { DesktopPlatform, DesktopPlatformOptions } from './platform/open-platform.ts';
export { openDesktopPlatform } from './platform/open-platform.ts';
