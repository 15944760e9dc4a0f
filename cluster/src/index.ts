export { readBackup } from './backup/read-backup.ts';
export { copyBackup } from './backup/write-backup.ts';
export { ConcurrencyLimit } from './concurrency-limit.ts';
export { parseAddress } from './format/address.ts';
export { isPlaceName, PLACE_NAME_LENGTH_MAX } from './format/place.ts';
export { type FormingResult, permitForming } from './forming/permission.ts';
export { formingPorts } from './forming/survey.ts';
export { admitByToken } from './joining/join-by-token.ts';
export { requireClusterVersion } from './meta/meta-records.ts';
export { awaitCluster } from './node/await-cluster.ts';
export { freeBytesAt } from './node/disk-space.ts';
export { freeBytesToResume } from './node/disk-watch.ts';
export { initCluster, isInitialised } from './node/init-cluster.ts';
export { joinCluster } from './node/join-cluster.ts';
export { readNodeFiles } from './node/node-files.ts';
export {
  type GroupFigures,
  groupsNewerIn,
  inspectNode,
  type NodeFigures,
  recoverCluster,
} from './node/recover-cluster.ts';
export type { RecoveryOpening } from './node/recovered-log.ts';
export { restoreCluster, type VerifiedBackup, verifyBackup } from './node/restore-cluster.ts';
export { applicationRows, storedRows } from './node/stored-rows.ts';
export type { NodeErrorCode } from './node-error.ts';
export { NODE_ERRORS, NodeError, StoreDamagedError } from './node-error.ts';
export type {
  ClusterLogger,
  ClusterTiming,
  InitNode,
  InitOptions,
  InitResult,
  JoinOptions,
  MachineModule,
  ThreadOptions,
} from './options.ts';
export { DEFAULT_TIMING } from './options.ts';
export type {
  Applied,
  ApplyContext,
  Bytes,
  Cluster,
  ClusterErrorCode,
  ClusterEvent,
  ClusterMembers,
  ClusterStatus,
  ClusterVersionStatus,
  ClusterView,
  DepartureOptions,
  FollowerState,
  GroupScanOptions,
  GroupStatus,
  JoinInvite,
  NewNode,
  NodeIdentity,
  NodeInfo,
  NodeMessages,
  PeerState,
  Place,
  Row,
  ScanOptions,
  Slot,
  SlotRow,
  StateMachine,
  Submitted,
} from './ports.ts';
export { ClusterError, META, SLOTS } from './ports.ts';
export { startClusterThread } from './thread/start-cluster-thread.ts';
