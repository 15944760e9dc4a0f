// The peer-to-peer engine: everything that a user interface or an agent uses.

export { CLIENT_ERRORS } from './base/errors.ts';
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
  Channel,
  ChannelEvents,
  Clock,
  CryptoPort,
  DeviceKeyPort,
  DirectPort,
  DirectSocket,
  DirectSocketEvents,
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
  TransferLimitPort,
  TurnServer,
} from './base/ports.ts';
export { isNewerStore } from './base/store/store-version.ts';
export { cleanLines } from './base/text/clean-text.ts';
export { foldText } from './base/text/fold-text.ts';
export { numberedFileName, safeFileName } from './base/text/safe-file-name.ts';
export { bytesInWords, clockInWords, countInWords, secondsInWords } from './base/text/words.ts';
export type { KeyStore } from './base/webcrypto/device-keys.ts';
export { createDeviceKeys } from './base/webcrypto/device-keys.ts';
export { createWebCrypto } from './base/webcrypto/web-crypto.ts';
export { isAutoDownloaded } from './blocks/files/file-settings.ts';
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
export { createRockpool } from './create-rockpool.ts';
export type { AlwaysOnNews } from './features/always-on/always-on-news.ts';
export { type AlwaysOnSettings, withAlwaysOn } from './features/always-on/with-always-on.ts';
export type {
  ArchivedFile,
  ArchiveReader,
  Export,
  ExportedFile,
  ImportReport,
} from './features/archive/api.ts';
export { importInWords } from './features/archive/import-in-words.ts';
export type * from './features/board/api.ts';
export type * from './features/broadcasts/api.ts';
export type * from './features/calls/api.ts';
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
export { type LinkedFile, openFileLink } from './features/file-links/open-file-link.ts';
export type {
  FileActions,
  FileLinkOptions,
  FileLinkView,
  FileSettings,
  StorageUse,
  StorageView,
} from './features/files/api.ts';
export type * from './features/hand-over/api.ts';
export { takeOver } from './features/hand-over/hand-over.ts';
export { asEmoji } from './features/reactions/emoji.ts';
export type {
  ConversationActions,
  SearchHit,
  SearchQuery,
  SearchResult,
  SendOptions,
} from './features/search/api.ts';
export { SEARCH_HITS } from './features/search/limits.ts';
export { loadAccount } from './identity/account.ts';
export {
  CONFIRMATIONS_MAX,
  FILE_LINK_LIFE_MAX_MS,
  FOLDER_ENTRIES_MAX,
  KEPT_DAYS_MAX,
} from './limits.ts';
export type { PathTrouble } from './net/paths/path-trouble.ts';
export type { LivePeer, ProgramTopic, ProgramTopicHost } from './pool/live/topic.ts';
export { isUnread } from './pool/unread/is-unread.ts';
export type {
  BrowserSubscription,
  FirstSync,
  LinkingView,
  Me,
  NewDeviceView,
  NewPasskey,
  OwnDeviceView,
  PaperKeyUse,
  PasskeyView,
  Transfer,
} from './view/account.ts';
export { changeInWords } from './view/change-in-words.ts';
export type {
  ActionError,
  ActionResult,
  AdminAnswer,
  Alarm,
  Arrival,
  Capabilities,
  ClientView,
  Delivery,
  DeviceView,
  FileOffer,
  FileSource,
  Id,
  Ignored,
  IgnoredPerson,
  InviteView,
  MemberView,
  NodeView,
  Notice,
  OpenInviteView,
  Path,
  PersonView,
  PoolRules,
  PoolView,
  Relaying,
  Report,
  Rockpool,
  ServerView,
  Stage,
  StreamSource,
  UnconfirmedMessage,
  UnconfirmedQuestion,
} from './view/client.ts';
export { DEFAULT_RULES } from './view/default-rules.ts';
export { deliveryInWords } from './view/delivery-in-words.ts';
export { deviceInWords, findMemberDevice, type MemberDevice } from './view/device-in-words.ts';
export type {
  Entry,
  FileEntry,
  Importance,
  JoinEntry,
  MembershipEntry,
  MessageMarks,
  Quote,
  Reaction,
  RenameEntry,
  RetractedEntry,
  TextEntry,
  TextVersion,
  TransferState,
  UnreadableEntry,
} from './view/entries.ts';
export { isMentioned, mentionedIn } from './view/mentions.ts';
export { nameKey, nameWithId, sharesNameWith } from './view/shared-names.ts';
