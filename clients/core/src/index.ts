// The peer-to-peer engine: everything that a user interface or an agent uses.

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
} from './account-view.ts';
export type { AlwaysOnNews } from './always-on/always-on-news.ts';
export { type AlwaysOnSettings, withAlwaysOn } from './always-on/with-always-on.ts';
export { importInWords } from './archive/import-in-words.ts';
export type {
  ArchivedFile,
  ArchiveReader,
  Export,
  ExportedFile,
  ImportReport,
} from './archive-view.ts';
export { Log, type LogEntry, type LogPort, logLine, RecentFailures } from './base/log.ts';
export type * from './board-view.ts';
export type * from './broadcast-view.ts';
export type * from './call-view.ts';
export { changeInWords } from './change-in-words.ts';
export { CLIENT_ERRORS } from './client-errors.ts';
export { DEFAULT_RULES } from './conversation/default-rules.ts';
export { asEmoji } from './conversation/emoji.ts';
export { isMentioned, mentionedIn } from './conversation/mentions.ts';
export type {
  ConversationActions,
  SearchHit,
  SearchQuery,
  SearchResult,
  SendOptions,
} from './conversation-view.ts';
export { createRockpool } from './create-rockpool.ts';
export { deliveryInWords } from './delivery-in-words.ts';
export { deviceInWords, findMemberDevice, type MemberDevice } from './device-in-words.ts';
export { type ConnectionReport, connectionReport } from './doctor/connection-report.ts';
export type {
  Filtering,
  NetworkMeasurement,
  PathMeasurement,
  RelayMeasurement,
  ServerMeasurement,
} from './doctor/measurement.ts';
export {
  type Finding,
  networkFindings,
  type RouterKind,
  routerKind,
  type Tone,
} from './doctor/network-findings.ts';
export { figuresInWords, type MeasuredPeer, type PeerFinding } from './doctor/peer-findings.ts';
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
} from './entry-view.ts';
export { type LinkedFile, openFileLink } from './file-links/open-file-link.ts';
export type {
  FileActions,
  FileLinkOptions,
  FileLinkView,
  FileSettings,
  StorageUse,
  StorageView,
} from './file-view.ts';
export { isAutoDownloaded } from './files/file-settings.ts';
export {
  type ArchivedMember,
  type FolderMember,
  openFolder,
  packFolder,
} from './folders/folder-archive.ts';
export type { FolderEntry } from './folders/manifest.ts';
export { type NameRules, pathInWords, type SafePath, safePaths } from './folders/safe-paths.ts';
export { freeBuffer } from './free-buffer.ts';
export {
  CONFIRMATIONS_MAX,
  FILE_LINK_LIFE_MAX_MS,
  FOLDER_ENTRIES_MAX,
  KEPT_DAYS_MAX,
} from './limits.ts';
export type { LivePeer, ProgramTopic, ProgramTopicHost } from './live/topic.ts';
export { MemoryBlobs } from './memory/memory-blobs.ts';
export { MemoryKeys } from './memory/memory-keys.ts';
export { MemoryStore } from './memory/memory-store.ts';
export { cleanLines } from './messages/clean-text.ts';
export { foldText } from './messages/fold-text.ts';
export { takeOver } from './nearby/hand-over.ts';
export type * from './nearby-view.ts';
export { type Candidate, isPublicAddress, parseCandidate } from './network/candidate.ts';
export type { PathTrouble } from './network/path-trouble.ts';
export { type Mapping, SeenCandidates } from './network/seen-candidates.ts';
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
} from './ports.ts';
export { numberedFileName, safeFileName } from './safe-file-name.ts';
export { SEARCH_HITS } from './search/limits.ts';
export { nameKey, nameWithId, sharesNameWith } from './shared-names.ts';
export { loadAccount } from './store/account.ts';
export { isNewerStore } from './store/store-version.ts';
export { isUnread } from './unread/is-unread.ts';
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
} from './view.ts';
export type { KeyStore } from './webcrypto/device-keys.ts';
export { createDeviceKeys } from './webcrypto/device-keys.ts';
export { createWebCrypto } from './webcrypto/web-crypto.ts';
export { bytesInWords, clockInWords, countInWords, secondsInWords } from './words.ts';
