// Runs `rockpool` commands, nodes and other servers as processes, for the tests of all packages. Needs Node.

export { unwrap } from '../src/agent/request.ts';
export type { connect } from '../src/connect.ts';
export { systemClock } from '../src/platform/adapters/clock.ts';
export { nodeHttp } from '../src/platform/adapters/http.ts';
export { nativePeers } from '../src/platform/adapters/peer-connections.ts';
export { nodeSockets } from '../src/platform/adapters/sockets.ts';
export { AgentProcess } from './agent-process.ts';
export { openEngineStore } from './engine-store.ts';
export { originalSource } from './original-source.ts';
export { revealedBy } from './revealed-addresses.ts';
export { COMMAND, type CommandResult, runCommand } from './run-command.ts';
export { TestNode } from './test-node.ts';
export { TranslatedStun } from './translated-stun.ts';
export { hasTurnServer, TurnServer } from './turn-server.ts';
