// Dispatches each request of an operator to the component of the node that handles it.

import { randomBytes } from 'node:crypto';
import { firstAdminTokenHash } from '@rockpool/auth';
import {
  type Cluster,
  ClusterError,
  freeBytesAt,
  freeBytesToResume,
  META,
} from '@rockpool/cluster';
import { ERRORS, FIRST_ADMIN_LIFE_MS, toBase64url } from '@rockpool/protocol';
import type { FastifyBaseLogger } from 'fastify';
import { sendTestAlert } from '../alerts/webhook.ts';
import { clusterRefusal } from '../commands/cluster-refusal.ts';
import { type CommandContext, submitCommand } from '../commands/command-context.ts';
import { PUSH_RENEWAL_CLUSTER_VERSION } from '../directory/apply-push-key.ts';
import { connectionsMax } from '../http/connections-max.ts';
import type { LiveSettings } from '../live-settings.ts';
import type { PushSecret } from '../push/push-secret.ts';
import { handleAccountsRequest } from './accounts-control.ts';
import { withAuditLog } from './audit-log.ts';
import type {
  ControlAnswer,
  ControlRequest,
  ControlStream,
  NodeFacts,
  NodeStatus,
  PeerFigures,
} from './control-messages.ts';
import { type ControlHandler, type ControlServer, startControlServer } from './control-server.ts';
import { handleGraceRequest } from './grace-control.ts';
import { changeMembers } from './member-changes.ts';
import { reloadSettings } from './reload-control.ts';
import { finishUpgrade } from './upgrade-control.ts';

export interface ControlledNode {
  readonly settings: LiveSettings;
  readonly cluster: Cluster;
  readonly commands: CommandContext;
  readonly log: FastifyBaseLogger;
  readonly pushSecret: Pick<PushSecret, 'check' | 'backup' | 'renewal'>;
  readonly lost: { dismiss(): void };
  readonly upgrade: { finish(): Promise<void> };
  status(): Promise<NodeStatus>;
  peers(): Promise<readonly PeerFigures[]>;
}

/** The control socket's handlers, which the administration page of the web client also calls. */
export interface Control {
  readonly facts: () => Promise<NodeFacts>;
  readonly act: ControlHandler['handle'];
}

export async function startControl(node: ControlledNode): Promise<ControlServer & Control> {
  const { settings, cluster, commands } = node;
  const { dataDir, publicOrigin } = settings.config;
  const handle = async (request: ControlRequest): Promise<ControlAnswer | ControlStream> => {
    switch (request.op) {
      case 'status':
        return { ok: true, value: await node.status() };
      case 'facts':
        return { ok: true, value: await nodeFacts(node) };
      case 'peers':
        return { ok: true, value: await node.peers() };
      case 'invite-first-admin':
        return inviteFirstAdmin(commands, publicOrigin);
      case 'backup':
        return backUp(node.pushSecret, request.encrypted === 'yes');
      case 'accounts':
      case 'suspend':
      case 'resume':
      case 'promote':
      case 'demote':
      case 'delete':
      case 'set-operator':
      case 'account-settings':
      case 'set-account-settings':
        return handleAccountsRequest(commands, request);
      case 'test-alert':
        return {
          ok: true,
          value: { failure: await sendTestAlert(settings.config, cluster.identity.name) },
        };
      case 'dismiss-lost':
        node.lost.dismiss();
        return { ok: true, value: {} };
      case 'begin-grace':
      case 'end-grace':
      case 'branches':
      case 'take-branch':
        return handleGraceRequest(cluster, request);
      case 'finish-upgrade':
        return finishUpgrade(node.upgrade);
      case 'token':
      case 'remove':
      case 'replace':
        return changeMembers(cluster, request);
      case 'renew-key':
        return changeMembers(cluster, request).finally(() => node.pushSecret.check());
      case 'renew-push-keys':
        return renewPushKeys(node);
      case 'reload':
        return reloadSettings(settings, request.environment, node.log);
    }
  };
  const failed = ({ op }: ControlRequest, error: unknown) => {
    node.log.error({ err: error, request: op }, 'a command of an operator failed');
  };
  const audited = withAuditLog(dataDir, cluster.identity.name, handle);
  const server = await startControlServer(dataDir, { handle: audited, failed });
  return { ...server, act: audited, facts: () => nodeFacts(node) };
}

async function nodeFacts({ settings, commands, status }: ControlledNode): Promise<NodeFacts> {
  const { publicOrigin, rpId, dataDir, disk } = settings.config;
  const { relayDigest } = settings;
  const max = connectionsMax();
  return {
    status: await status(),
    publicOrigin,
    rpId,
    passkeyHosts: await commands.view.passkeyHosts(),
    ...(relayDigest === undefined ? {} : { relayDigest }),
    disk: {
      freeBytes: await freeBytesAt(dataDir),
      freeBytesMin: disk.freeBytesMin,
      freeBytesToResume: freeBytesToResume(disk),
    },
    ...(max === undefined ? {} : { connectionsMax: max }),
  };
}

async function backUp(
  source: ControlledNode['pushSecret'],
  isEncrypted: boolean,
): Promise<ControlAnswer | ControlStream> {
  try {
    return { answer: { ok: true, value: {} }, bytes: await source.backup(isEncrypted) };
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    return { ok: false, code: error.code, detail: error.message };
  }
}

async function renewPushKeys(node: ControlledNode): Promise<ControlAnswer> {
  const { cluster, commands, pushSecret } = node;
  if (cluster.clusterVersion < PUSH_RENEWAL_CLUSTER_VERSION) {
    const detail = `New keys for pushes need level ${PUSH_RENEWAL_CLUSTER_VERSION}. Upgrade all nodes first; rockpool upgrade says what is missing.`;
    return { ok: false, code: 'CHAIN_LEVEL', detail };
  }
  try {
    const set = await submitCommand(commands, META, await pushSecret.renewal());
    if (!set.ok) return { ok: false, code: set.code, detail: `Try again: ${set.detail}.` };
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    return { ok: false, code: error.code, detail: ERRORS[clusterRefusal(error).code].message };
  }
  await pushSecret.check();
  return { ok: true, value: {} };
}

/** Only this answer contains the token; the Raft log contains its hash. */
async function inviteFirstAdmin(commands: CommandContext, origin: string): Promise<ControlAnswer> {
  const token = randomBytes(32);
  const expiry = commands.nowMs() + FIRST_ADMIN_LIFE_MS;
  const tokenHash = firstAdminTokenHash(token);
  const command = { kind: 'setFirstAdmin', tokenHash, expiry } as const;
  try {
    const set = await submitCommand(commands, META, command);
    if (!set.ok) return { ok: false, code: set.code, detail: set.detail };
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    return { ok: false, code: error.code, detail: ERRORS[clusterRefusal(error).code].message };
  }
  const link = `${origin}/#admin=${toBase64url(token)}`;
  return { ok: true, value: { link, expiresAtMs: expiry } };
}
