// Contract tests for every implementation of a port. The fakes and the adapters of each platform run them, so
// that the fakes behave like the real ones. Needs no Node, so that a page can run them.

export { blobSuite, type TestBlobs } from './blob-suite.ts';
export { type SideSignal, TestSide as Side } from './connected-peers.ts';
export { storeSuite, type TestStore } from './store-suite.ts';
export { type SuiteTest, withTimeout as soon } from './suite-test.ts';
export { type Transport, transportSuite } from './transport-suite.ts';
