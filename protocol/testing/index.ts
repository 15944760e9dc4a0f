// Test users with real keys, devices, passkeys and pools, for the tests of all packages. Needs Node.

export { PushServiceStub } from './push-service-stub.ts';
export { replayPool } from './replay-pool.ts';
export {
  type SignatureVerifier,
  signatureVerifierSuite,
} from './signature-verifier-suite.ts';
export { createTestDevice, createTestKey, type TestDevice, type TestKey } from './test-device.ts';
export {
  type AssertionChanges,
  createTestPasskey,
  type PasskeyAlgorithm,
  type TestPasskey,
  type TestPasskeyOptions,
  type TestRegistration,
} from './test-passkey.ts';
export {
  type AccountChange,
  createTestPerson,
  type DeviceAddOptions,
  deviceSignature,
  paperKeySignature,
  type TestPerson,
  type TestPersonOptions,
} from './test-person.ts';
export {
  authorsAmong,
  createTestPool,
  type InviteOptions,
  type MemberChange,
  stateAt,
  type TestInvite,
  type TestPool,
  type TestPoolOptions,
} from './test-pool.ts';
export { createTestSubscription, type TestSubscription } from './test-subscription.ts';
export { verifyChecks } from './verify-checks.ts';
