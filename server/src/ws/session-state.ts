// Tracks what a client has proved on its socket, and decides which frames the client may therefore send. The functions
// are pure.

import {
  type ClientFrame,
  type DeviceEntry,
  type ErrorCode,
  equalRefs,
  type Ref,
} from '@rockpool/protocol';

export interface AuthenticatedDevice {
  readonly user: Ref;
  readonly entry: Pick<DeviceEntry, 'id' | 'capability' | 'expiry'>;
}

export interface SessionState {
  readonly device?: AuthenticatedDevice;
  /** This user's passkey or paper key has signed on this socket, so the client may add its device to the user's chain. */
  readonly enrolled?: Ref;
  /** The client has proved that it has an invite to these pools. */
  readonly proved: readonly Ref[];
  /** The client has created or joined these pools on this socket. */
  readonly joined: readonly Ref[];
}

export const NEW_SESSION: SessionState = { proved: [], joined: [] };

/** The lists `proved` and `joined` keep at most this many pools, and drop the oldest. */
const POOLS_REMEMBERED_MAX = 16;

/** Returns undefined if the client may send the frame. */
export function refusalFor(state: SessionState, frame: ClientFrame): ErrorCode | undefined {
  switch (frame.type) {
    case 'ping':
    case 'enrol':
    case 'register':
    case 'prove':
    case 'recover':
    case 'offer':
    case 'pass':
    case 'part':
    case 'visit':
    case 'takeOver':
      return undefined;
    case 'rendezvous':
    case 'auth':
      return state.device === undefined ? undefined : 'AUTH_PROOF';
    case 'statement':
    case 'fetch':
      return state.device !== undefined || mayAccess(state, frame) ? undefined : 'AUTH_REQUIRED';
    case 'chains':
    case 'pools':
    case 'relays':
    case 'tickets':
    case 'listTicket':
    case 'watch':
    case 'signal':
    case 'meet':
    case 'handOver':
    case 'admin':
    case 'unconnected':
    case 'anchorOffer':
    case 'anchor':
    case 'anchorInvite':
    case 'visitAnswer':
    case 'endAppPass':
      return state.device === undefined ? 'AUTH_REQUIRED' : undefined;
  }
}

/** Without an authenticated device, a client may use the chain of its enrolled user, and read pools for which it has an invite. */
function mayAccess(
  state: SessionState,
  frame: Extract<ClientFrame, { type: 'statement' | 'fetch' }>,
): boolean {
  if (frame.chain === 'user') {
    return state.enrolled !== undefined && equalRefs(state.enrolled, frame.ref);
  }
  return frame.type === 'fetch' && state.proved.some((pool) => equalRefs(pool, frame.ref));
}

/** Returns the user on whose behalf the socket acts. */
export function userOf(state: SessionState): Ref | undefined {
  return state.device?.user ?? state.enrolled;
}

export function withRecentPool(pools: readonly Ref[], pool: Ref): readonly Ref[] {
  return [...pools.filter((other) => !equalRefs(other, pool)), pool].slice(-POOLS_REMEMBERED_MAX);
}
