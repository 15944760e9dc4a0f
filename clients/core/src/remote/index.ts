// Exports the protocol by which a page uses an engine that runs elsewhere: patches of the view, and calls of actions.

export { ACTION_NAMES, ACTIONS, type ActionName, type Backend, TAB_PROTOCOL } from './actions.ts';
export { EngineClient } from './engine-client.ts';
export { EngineServer } from './engine-server.ts';
export type { Callable, RpcChannel, RpcChannel as Channel } from './rpc.ts';
export { Rpc } from './rpc.ts';
