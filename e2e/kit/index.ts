// Runs a cluster and people in real browsers, for the benches.

export { becomes } from './becomes.ts';
export { BoardPage } from './board-page.ts';
export { openBrowser, openProfile, preferredBrowser } from './browser.ts';
export { RunningCluster } from './cluster.ts';
export { Debian13 } from './debian-13.ts';
export { DebianDesktop } from './debian-desktop.ts';
export { digest } from './digest.ts';
export { forwardPort } from './forward-port.ts';
export { broadcastCounter, crashRelay, gatherAudience } from './live/audience.ts';
export { installedIn } from './namespace-browser.ts';
export { joinBySlowLink } from './nat/slow-link.ts';
export { NetworkNamespaces } from './network-namespaces.ts';
export { Person } from './person.ts';
export { attachPhotos } from './photos.ts';
