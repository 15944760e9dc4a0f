// Runs a cluster and people in real browsers, for the benches.

export { openBrowser, openProfile, preferredBrowser } from './browser/browser.ts';
export { installedIn } from './browser/namespace-browser.ts';
export { AgentDevice } from './desktop/agent-device.ts';
export { Debian13 } from './desktop/debian-13.ts';
export { DebianDesktop } from './desktop/debian-desktop.ts';
export { digest } from './files/digest.ts';
export { attachPhotos } from './files/photos.ts';
export { useFileInputs } from './files/save-dialog.ts';
export { broadcastCounter, crashRelay, gatherAudience } from './live/audience.ts';
export { BoardPage } from './live/board-page.ts';
export { joinBySlowLink } from './nat/slow-link.ts';
export { forwardPort } from './network/forward-port.ts';
export { NetworkNamespaces } from './network/network-namespaces.ts';
export { Person } from './person.ts';
export { RunningCluster } from './servers/cluster.ts';
export { OutputLog } from './servers/output-log.ts';
export { becomes } from './waiting.ts';
