// Exports what other packages of this repository may use of the server: a node, its configuration and cluster, the
// launcher's development proxy and web build, and free ports.

export { type NodeOptions, type RunningNode, startNode } from './app.ts';
export { type Config, type ConfigResult, loadConfig, readConfig } from './config.ts';
export { freeTcpPort, freeTcpPorts, freeUdpPort } from './launcher/free-ports.ts';
export { openReverseProxy } from './launcher/reverse-proxy.ts';
export { buildWebClient } from './launcher/web-build.ts';
export { type OpenClusterOptions, openCluster } from './open-cluster.ts';
