// Fakes of all ports for client tests. Needs Node. The suites that real ports must pass too are in `suites/`,
// because browser pages run them.

// For what has no action yet.
export { Engine } from '../src/engine/engine.ts';
export { AUTH_TIMEOUT_MS, HELLO_TIMEOUT_MS } from '../src/net/limits.ts';
export { rockpoolOf } from '../src/rockpool.ts';
export { countReads } from './count-reads.ts';
export { FAKE_ORIGIN, FAKE_RP_ID, FakeCluster } from './fake-cluster.ts';
export { REAL_CRYPTO } from './fake-crypto.ts';
export { FakeAuthenticator } from './fake-passkeys.ts';
export { FakePeerNetwork } from './fake-peers.ts';
export { broadcastWithChurn } from './live/churn.ts';
export { SimulatedFilm } from './live/simulated-film.ts';
export { MemoryBlobs, MemoryStore } from './memory-store.ts';
export { type DeliveryCost, sendsPerDelivery } from './mesh/sends-per-delivery.ts';
export { addRowsOfFiles, poolWithOldFiles } from './old-files.ts';
export { furtherDevice, reopen, stopAll, textsOf } from './own-devices.ts';
export { deviceOf, relayedPair } from './relayed-pair.ts';
export { seeded } from './seeded.ts';
export {
  fileOf,
  TestClient,
  TestDevice,
  TestWorld,
  twoInAPool,
} from './test-client.ts';
export { useCheapCryptography, useRealCryptography } from './test-seed.ts';
export { addDeviceTo } from './two-devices.ts';
export { VirtualTime } from './virtual-time.ts';
export { writtenConversation, writtenPeriod } from './written-conversation.ts';
export { recordIn, writtenHistory } from './written-history.ts';
export { signInAs, writtenMembers } from './written-members.ts';
export { writtenPool } from './written-pool.ts';
export { writtenSeries } from './written-series.ts';
export { Club, ROUNDS_PER_YEAR } from './years/club.ts';
export { type Figures, figuresOf } from './years/figures.ts';
