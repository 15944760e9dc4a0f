// Puts a report about a misbehaving device into words.

import { findMemberDevice, type PoolView, type Report } from '@rockpool/client-core';
import english from '../../../messages/en/reports.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { nameInSentence } from '../../ui/device-words.ts';
import { shownName } from '../../ui/distinct-name.ts';
import { t as sharedTexts } from '../../ui/texts.ts';

const t = texts('reports', english);

/** Returns what the device has done, advice for this person, and a button for removing the device or its member. */
export function reportInWords(report: Report, { members }: PoolView) {
  const { kind, person, deviceId, deviceName } = report;
  const member = members.find(({ userId }) => userId === person.userId);
  const name = shownName(person);
  const device = nameInSentence(
    deviceName ??
      sharedTexts('device.kind', { kind: findMemberDevice(members, deviceId)?.kind ?? 'desktop' }),
  );
  const who = member?.isMe ? t('who.mine', { device }) : t('who.other', { name, device });
  const facts = { fault: t(`fault.${kind}`, { who }), meaning: t(`meaning.${kind}`) };
  if (member?.isMe) {
    const step = { label: t('shutOut'), dialog: `devices/${deviceId}` };
    return { ...facts, advice: t('advice.mine'), step };
  }
  if (!member?.isRemovable)
    return { ...facts, advice: t('advice.senior', { name }), step: undefined };
  const step = { label: t('remove', { name }), dialog: `member/${person.userId}` };
  return { ...facts, advice: t('advice.other', { name }), step };
}
