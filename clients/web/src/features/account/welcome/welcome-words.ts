// Decides what a device without an account can do, and chooses the welcome page's title and introduction.

import type { Arrival, ClientView, ServerView } from '@rockpool/client-core';
import { fromEngine } from '../../../platform/language/language.ts';
import { invitationInWords } from '../../../ui/invitation.ts';
import { t } from './texts.ts';

interface WelcomeWords {
  readonly title: string;
  readonly lead: string;
}

export function canCreate({ kind }: Arrival, { register }: ServerView): boolean {
  if (kind === 'invite') return register !== 'admin';
  return kind === 'firstAdmin' || (kind !== 'newDevice' && register === 'everybody');
}

/**
 * Returns whether to offer pairing with an existing account. It is not offered if the cluster has no account yet, or if
 * the page was opened with an operator's sign-up link or with the QR code of another new device.
 */
export function canPair(arrival: Arrival, unclaimed: boolean): boolean {
  return !unclaimed && arrival.kind !== 'firstAdmin' && arrival.kind !== 'newDevice';
}

export function welcomeWords(view: ClientView): WelcomeWords {
  const { title, lead } = wordsFor(view.arrival, view.server);
  return { title, lead: view.signInEndedMs === undefined ? lead : `${t('signInEnded')} ${lead}` };
}

function wordsFor(arrival: Arrival, server: ServerView): WelcomeWords {
  const { unclaimed } = server;
  switch (arrival.kind) {
    case 'firstAdmin':
      // The cluster already has accounts, but the link may still be valid: operators also create sign-up links for
      // later accounts. The page can find out only by trying the link.
      if (server.status === 'online' && !unclaimed) {
        return {
          title: t('operatorLink.title'),
          lead: t('operatorLink.lead'),
        };
      }
      return {
        title: t('ready.title'),
        lead: t('ready.lead'),
      };
    case 'invite':
      return {
        title: invitationInWords(arrival.names),
        lead: server.register === 'admin' ? t('invited.closed') : t('invited.lead'),
      };
    case 'newDevice':
      return {
        title: t('newDevice.title'),
        lead: t('newDevice.lead'),
      };
    case 'broken':
      return {
        title: t('broken.title'),
        lead: unclaimed
          ? fromEngine(arrival, 'reason')
          : `${fromEngine(arrival, 'reason')} ${t('broken.signIn')}`,
      };
    case 'account':
    case 'member':
    case 'none':
      return unclaimed
        ? {
            title: t('unclaimed.title'),
            lead: t('unclaimed.lead'),
          }
        : {
            title: t('returning.title'),
            lead: server.register === 'everybody' ? t('returning.open') : t('returning.invited'),
          };
  }
}
