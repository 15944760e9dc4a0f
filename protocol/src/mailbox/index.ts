// Exports the mailbox protocol, which devices, nodes and mailboxes share. This is a separate entry point, so that a
// page loads it only with the mailbox feature.

export { taggedMac } from '../encoding/hash.ts';
export { NamespaceLists } from './namespace-lists.ts';
export { mergeRanges, type Range, rangesWithout } from './ranges.ts';
export {
  BACKUP_PATH,
  BACKUP_REQUESTS,
  type BackupAnswer,
  type BackupItem,
  type BackupRequest,
  type BackupRequestName,
  MAILBOX_PATH,
  MAILBOX_REQUESTS,
  type MailboxAnswer,
  type MailboxInfo,
  type MailboxItem,
  type MailboxRequest,
  type MailboxRequestName,
  type MailboxSlice,
  type MailboxStream,
  mailboxInfoSchema,
} from './requests.ts';
export {
  decodeMailboxTicket,
  encodeMailboxTicket,
  hashOfPools,
  MAILBOX_KEY_PATH,
  type MailboxTicket,
  mailboxKeySchema,
} from './ticket.ts';
