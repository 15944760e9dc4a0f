// Opens the private chat for a text that was sent before the chat existed.

import type { Rockpool } from '@rockpool/client-core';
import { type EarlyText, earlyTexts } from '../../shell/composer/early-texts.ts';
import type { Outbox } from '../../shell/composer/outbox.ts';
import { failedUnexpectedly } from '../../ui/own-error.ts';

/**
 * If the chat opens, the page sends the waiting text there by itself. Otherwise this function sends the text as a
 * whisper in the pool that both people share. If that fails too, the text is listed as unsent.
 */
export async function openChatFor(
  early: EarlyText,
  engine: Pick<Rockpool, 'startChat'>,
  outbox: Outbox,
): Promise<void> {
  const { sharedId, target, text, sendId } = early;
  if (sharedId === undefined || sendId === undefined) return;
  const started = await engine.startChat(sharedId, target).catch(failedUnexpectedly);
  if (started.ok || !earlyTexts.get().includes(early)) return;
  void outbox.sendText({ poolId: sharedId, whisperTo: target }, { text }, { sendId });
  earlyTexts.set(earlyTexts.get().filter((it) => it !== early));
}
