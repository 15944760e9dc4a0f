// The words of the tray and its notifications. The page's catalogs are not here, because they need its build.

const ENGLISH = {
  online: 'Connected',
  connecting: 'Connecting …',
  offline: 'Offline',
  paused: 'Transfers are paused',
  unread: (count: number): string =>
    count === 1 ? '1 unread message' : `${count} unread messages`,
  attention: 'Something needs your attention',
  open: 'Open Rockpool',
  pause: 'Pause transfers',
  resume: 'Resume transfers',
  quit: 'Quit',
  ownPool: 'My devices',
  file: (author: string, name: string) => `${author} sent ${name}`,
  hiddenMessage: 'New message',
  ringing: 'Incoming call',
  missed: 'Missed call',
  showCall: 'Show the call',
  decline: 'Decline the call',
  downloaded: (name: string) => `Download complete: ${name}`,
  hiddenDownload: 'A download is complete',
  noBrowser: 'The window did not open. It needs a browser, such as Chromium or Firefox.',
};

export type Texts = typeof ENGLISH;

const GERMAN: Texts = {
  online: 'Verbunden',
  connecting: 'Verbindet …',
  offline: 'Offline',
  paused: 'Übertragungen sind angehalten',
  unread: (count) => (count === 1 ? '1 ungelesene Nachricht' : `${count} ungelesene Nachrichten`),
  attention: 'Etwas braucht deine Aufmerksamkeit',
  open: 'Rockpool öffnen',
  pause: 'Übertragungen anhalten',
  resume: 'Übertragungen fortsetzen',
  quit: 'Beenden',
  ownPool: 'Meine Geräte',
  file: (author, name) => `${author} hat ${name} gesendet`,
  hiddenMessage: 'Neue Nachricht',
  ringing: 'Eingehender Anruf',
  missed: 'Verpasster Anruf',
  showCall: 'Anruf anzeigen',
  decline: 'Anruf ablehnen',
  downloaded: (name) => `Download fertig: ${name}`,
  hiddenDownload: 'Ein Download ist fertig',
  noBrowser: 'Das Fenster ging nicht auf. Es braucht einen Browser wie Chromium oder Firefox.',
};

/** `tag` is a language such as `de-AT`. */
export function textsIn(tag: string): Texts {
  return /^de\b/.test(tag) ? GERMAN : ENGLISH;
}
