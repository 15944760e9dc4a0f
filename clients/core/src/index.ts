// Exports the peer-to-peer engine: everything that a user interface or an agent uses.

export { freeBuffer } from './base/free-buffer.ts';
export { Log, type LogEntry, type LogPort, logLine, RecentFailures } from './base/log.ts';
export { MemoryBlobs } from './base/memory/memory-blobs.ts';
export { MemoryKeys } from './base/memory/memory-keys.ts';
export { MemoryStore } from './base/memory/memory-store.ts';
export { type Candidate, isPublicAddress, parseCandidate } from './base/network/candidate.ts';
export type {
  Filtering,
  NetworkMeasurement,
  PathMeasurement,
  RelayMeasurement,
  ServerMeasurement,
} from './base/network/measurement.ts';
export { type Mapping, SeenCandidates } from './base/network/seen-candidates.ts';
export type {
  BlobPort,
  Capabilities,
  Channel,
  ChannelEvents,
  Clock,
  CryptoPort,
  DeviceKeyPort,
  HttpExchange,
  HttpPort,
  HttpRequest,
  IcePaths,
  NetworkPort,
  PasskeyAssertion,
  PasskeyFailure,
  PasskeyPort,
  PasskeyRegistration,
  PeerConnection,
  PeerConnectionEvents,
  PeerConnectionPort,
  Platform,
  Random,
  Socket,
  SocketEvents,
  SocketPort,
  StorePort,
  TlsPort,
  TlsPort as DirectPort,
  TlsSocket,
  TlsSocket as DirectSocket,
  TlsSocketEvents,
  TlsSocketEvents as DirectSocketEvents,
  TransferLimitPort,
  TurnServer,
} from './base/ports.ts';
export type { ActionError, ActionResult } from './base/result.ts';
export { SUMMARY_ROWS } from './base/store/row-keys.ts';
export { cleanLines } from './base/text/clean-text.ts';
export { foldText } from './base/text/fold-text.ts';
export { numberedFileName, safeFileName } from './base/text/safe-file-name.ts';
export {
  type Text,
  textIn,
  type WithText,
  type Wording,
  withoutWording,
} from './base/text/wording.ts';
export {
  bytesInWords,
  clockInWords,
  clockText,
  countInWords,
  secondsInWords,
} from './base/text/words.ts';
export type { KeyStore } from './base/webcrypto/device-keys.ts';
export { createDeviceKeys } from './base/webcrypto/device-keys.ts';
export { createWebCrypto } from './base/webcrypto/web-crypto.ts';
export { unwrappedEntries } from './base/wrapped-zip.ts';
export type { FileSettings } from './blocks/files/file-settings.ts';
export { isAutoDownloaded } from './blocks/files/file-settings.ts';
export type { FileSource, StreamSource } from './blocks/files/file-source.ts';
export {
  type ArchivedMember,
  type FolderMember,
  openFolder,
  packFolder,
} from './blocks/folders/folder-archive.ts';
export type { FolderEntry } from './blocks/folders/manifest.ts';
export {
  type NameRules,
  pathInWords,
  type SafePath,
  safePaths,
} from './blocks/folders/safe-paths.ts';
export { FOLDER_ENTRIES_MAX } from './blocks/limits.ts';
export { prepareRestoredStore } from './engine/after-restore.ts';
export type { ActionInput } from './engine/feature.ts';
export type { NewPasskey } from './features/account/api.ts';
export type { AdminAnswer } from './features/admin/api.ts';
export type { AlwaysOnUpdate } from './features/always-on/always-on-update.ts';
export type { AppPassView } from './features/apps/api.ts';
export type {
  ArchivedFile,
  ArchiveReader,
  Export,
  ExportedFile,
  ImportReport,
} from './features/archive/api.ts';
export { importInWords } from './features/archive/import-in-words.ts';
export type {
  BoardActivity,
  BoardEnd,
  BoardEvents,
  BoardUpdate,
  BoardViewer,
  OpenBoard,
} from './features/board/api.ts';
export type {
  Broadcast,
  BroadcastOptions,
  BroadcastRelays,
  BroadcastTracks,
  BroadcastView,
  ListenerEvents,
  ListenerStatus,
  ListeningSession,
  MediaChunk,
  SourceStatus,
} from './features/broadcasts/api.ts';
export type {
  Call,
  CallEvents,
  Caller,
  CallMedia,
  CallSignal,
  OtherCaller,
} from './features/calls/api.ts';
export { type ConnectionReport, connectionReport } from './features/doctor/connection-report.ts';
export {
  type Finding,
  networkFindings,
  type RouterKind,
  routerKind,
  type Tone,
} from './features/doctor/network-findings.ts';
export {
  figuresInWords,
  type MeasuredPeer,
  type PeerFinding,
} from './features/doctor/peer-findings.ts';
export type {
  Attendance,
  DateChange,
  DateList,
  EventAnswer,
  EventPlan,
  ListedDate,
  PlannedEvent,
  Times,
} from './features/events/api.ts';
export type { FileLinkOptions, FileLinkView } from './features/file-links/api.ts';
export { FILE_LINK_LIFE_MAX_MS } from './features/file-links/limits.ts';
export { type LinkedFile, openFileLink } from './features/file-links/open-file-link.ts';
export type {
  AlbumPlace,
  FileOffer,
  FilePreview,
  StorageUse,
  StorageView,
  Transfer,
} from './features/files/api.ts';
export type { Handed, HandOver, HandOverEvents } from './features/hand-over/api.ts';
export { takeOver } from './features/hand-over/hand-over.ts';
export { KEPT_AWAKE_MS } from './features/messages/api.ts';
export { mayLackOwnMessages, unsentDeletionsIn, unsentIn } from './features/messages/unsent.ts';
export type { Report } from './features/moderation/api.ts';
export type { BrowserSubscription } from './features/notifications/api.ts';
export type { FirstSync } from './features/own-devices/api.ts';
export type { Importance } from './features/pins/api.ts';
export type { NewPoll } from './features/polls/api.ts';
export type { InviteView } from './features/pools/api.ts';
export type { ProgramTopic, ProgramTopicDeps } from './features/program-topics/api.ts';
export type { Reaction } from './features/reactions/api.ts';
export { asEmoji } from './features/reactions/emoji.ts';
export type { PaperKeyUse } from './features/recovery/api.ts';
export type { PossibleIds, SearchHit, SearchQuery, SearchResult } from './features/search/api.ts';
export { SEARCH_HITS } from './features/search/limits.ts';
export type {
  OnDemandDeletion,
  OnDemandFolderView,
  OnDemandPage,
  OnDemandRow,
  OnDemandVersion,
} from './features/shared-folders/api.ts';
export { loadAccount } from './identity/account.ts';
export { percentDecoded, possibleSecrets } from './identity/link-secrets.ts';
export { isNewerStore } from './identity/store-version.ts';
export { Sender } from './net/sender.ts';
export {
  type DeliveryStatus,
  deliveryStatus,
  statusIfHere,
} from './pool/delivery/delivery-status.ts';
export { CONFIRMATIONS_MAX, KEPT_DAYS_MAX } from './pool/limits.ts';
export type { LivePeer } from './pool/live/topic.ts';
export { screenInSummary } from './pool/sleep/summary.ts';
export { isUnread } from './pool/unread/is-unread.ts';
export type { SendOptions } from './pool/write-message.ts';
export { isStoreBefore040 } from './records/logs/record-index.ts';
export type { Rockpool } from './rockpool.ts';
export {
  CLIENT_ERRORS,
  createRockpool,
  PROGRAM_ACTIONS,
  type ProgramActionName,
} from './rockpool.ts';
export type {
  Me,
  NewDeviceView,
  OwnDeviceView,
  PairingView,
  PairingView as LinkingView,
  PasskeyView,
} from './view/account.ts';
export { changeInWords, settingInWords } from './view/change-in-words.ts';
export type { Arrival, ClientView, NodeView, Notice, ServerView, Stage } from './view/client.ts';
export { DEFAULT_RULES } from './view/default-rules.ts';
export { deliveryInWords } from './view/delivery-in-words.ts';
export {
  deviceInWords,
  findMemberDevice,
  type MemberDevice,
} from './view/device-in-words.ts';
export type {
  Aggregations,
  Entry,
  FileEntry,
  FolderTransition,
  Id,
  JoinEntry,
  MembershipEntry,
  PersonView,
  Quote,
  RenameEntry,
  RetractedEntry,
  SettingEntry,
  TextEntry,
  TextVersion,
  TransferState,
  UnreadableEntry,
} from './view/entries.ts';
export { isMinorChange } from './view/is-minor-change.ts';
export { isMentioned, mentionedIn } from './view/mentions.ts';
export type {
  Alarm,
  Delivery,
  DeviceView,
  Ignored,
  IgnoredPerson,
  MemberView,
  OpenInviteView,
  Path,
  PathError,
  PoolRules,
  PoolView,
  Relaying,
  UnconfirmedMessage,
  UnconfirmedQuestion,
} from './view/pool.ts';
export {
  fingerprint,
  nameKey,
  nameWithId,
  sharesNameWith,
  withFingerprint,
} from './view/shared-names.ts';
export { type AlwaysOnSettings, withAlwaysOn } from './with-always-on.ts';
