// Describes timeline entries other than messages, such as changes of membership or settings.

import type {
  Entry,
  FileEntry,
  FolderTransition,
  MembershipEntry,
  SettingEntry,
  TextEntry,
} from '@rockpool/client-core';
import { shownName } from '../../ui/distinct-name.ts';
import { t } from './texts.ts';

/** Describes an entry that has no text and no file. */
export function changeInWords(entry: Exclude<Entry, TextEntry | FileEntry>): string {
  const values = { mine: entry.mine, name: shownName(entry.author) };
  switch (entry.kind) {
    case 'unreadable':
      return t('change.unreadable', values);
    case 'retracted':
      return entry.by === undefined
        ? t('change.retracted', values)
        : t('change.retractedBy', { ...values, owner: shownName(entry.by) });
    case 'joined':
      return t('change.joined', values);
    case 'membership':
      return membershipInWords(entry);
    case 'setting':
      return settingInWords(entry);
    case 'renamed':
      return t('change.renamed', { mine: entry.mine, before: entry.nameBefore, name: entry.name });
  }
}

function settingInWords({ key, value, whom, folder = '', mine, author }: SettingEntry): string {
  const owner = shownName(author);
  if (key === 'silence') {
    const who = whom?.isMe ? 'toMe' : mine ? 'byMe' : 'other';
    const name = whom ? shownName(whom) : '';
    return t(value === 'on' ? 'byOwner.silenced' : 'byOwner.unsilenced', { who, name, owner });
  }
  if (key === 'folder')
    return t(`folder.${value as FolderTransition}`, { mine, name: owner, folder });
  const values = { mine, owner, value };
  if (key === 'name' || key === 'writers' || key === 'history') return t(`setting.${key}`, values);
  return t(value === '0' ? 'setting.kept' : `setting.${key}`, { ...values, count: Number(value) });
}

function membershipInWords({ change, by, mine, author }: MembershipEntry): string {
  const name = shownName(author);
  if (by === undefined) return t(`byThemselves.${change}`, { mine, name });
  const who = mine ? 'toMe' : by.isMe ? 'byMe' : 'other';
  return t(`byOwner.${change}`, { who, name, owner: shownName(by) });
}
