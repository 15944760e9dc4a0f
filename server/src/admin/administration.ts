// Answers the requests of the administrators' page. Changes take the same path as operators' commands, so that they
// reach the audit log.

import { ClusterError, type ClusterErrorCode, META } from '@rockpool/cluster';
import {
  type AccountPage,
  type AdminRequest,
  accept,
  accountId,
  type DeviceEntry,
  ERRORS,
  type ErrorCode,
  type Overview,
  type Ref,
  type Refusal,
  type Result,
  refuse,
} from '@rockpool/protocol';
import { postAlert } from '../alerts/webhook.ts';
import { clusterRefusal, withCluster } from '../commands/cluster-refusal.ts';
import type { CommandContext } from '../commands/command-context.ts';
import type { Config } from '../config.ts';
import { findAccount } from '../control/accounts-control.ts';
import type {
  ControlRequest,
  InviteAnswer,
  NodeFacts,
  PeerFigures,
} from '../control/control-messages.ts';
import type { Control } from '../control/start-control.ts';
import { accountSettings } from '../directory/queries.ts';
import { accountPage } from './account-page.ts';
import { Alerts } from './alerts.ts';
import type { FailedConnections } from './failed-connections.ts';
import { NodeReports, type ReportLog } from './node-reports.ts';
import { overviewOf, reportOf } from './overview.ts';

interface Device {
  readonly user: Ref;
  readonly entry: Pick<DeviceEntry, 'id' | 'capability'>;
}

type Change = Exclude<AdminRequest, { op: 'overview' | 'accounts' }>;
type Answer =
  | { readonly type: 'ok' }
  | { readonly type: 'overview'; readonly overview: Overview }
  | { readonly type: 'accounts'; readonly page: AccountPage }
  | { readonly type: 'accountInvite'; readonly link: string; readonly expiry: number };

const NOT_ADMIN = refuse('AUTH_NOT_ADMIN', 'this is no full device of an administrator');

export function isChange(request: AdminRequest): request is Change {
  return request.op !== 'overview' && request.op !== 'accounts';
}

export class Administration {
  readonly reports: NodeReports;
  readonly failures: FailedConnections;
  readonly #log: ReportLog;
  #alerts: Alerts | undefined;
  readonly #commands: CommandContext;
  /** `#control` is a promise because sockets and peers are served a moment before the node's last components have started. */
  readonly #control = Promise.withResolvers<Control>();

  constructor(commands: CommandContext, log: ReportLog, failures: FailedConnections) {
    this.failures = failures;
    this.#log = log;
    this.#commands = commands;
    const own = async () => ({
      ...reportOf(await this.#facts(), commands.nowMs()),
      unconnected: failures.list(),
      ...(this.#alerts && { alerts: this.#alerts.state }),
    });
    this.reports = new NodeReports(commands.cluster.nodes, own, log);
  }

  start(control: Control): void {
    this.#control.resolve(control);
  }

  /** Returns a function that stops the alerts. */
  startAlerts(config: Config): () => void {
    this.#alerts = new Alerts({
      nodeId: this.#commands.cluster.identity.nodeId,
      log: this.#log,
      survey: () => this.#survey(),
      post: (lines) => postAlert(config, lines),
    });
    return this.#alerts.start();
  }

  async peers(): Promise<readonly PeerFigures[]> {
    const { peers } = await this.#commands.cluster.status();
    const reports = await this.reports.collect(peers);
    const asked = peers.filter((peer) => peer.connected);
    return asked.map(({ node: { id, name } }) => {
      const figures = reports.get(id)?.figures;
      return { name, ...(figures && { figures }) };
    });
  }

  async allows({ user, entry }: Device): Promise<boolean> {
    return entry.capability === 'full' && (await this.#commands.view.isAdmin(user));
  }

  async answer(device: Device | undefined, request: AdminRequest): Promise<Answer | Refusal> {
    const answered = await withCluster<Answer>(async () => {
      if (device === undefined || !(await this.allows(device))) return NOT_ADMIN;
      if (isChange(request)) return this.#change(device, request);
      // Reads need no majority, because the page is needed most when the cluster has no majority.
      return request.op === 'overview'
        ? accept({ type: 'overview', overview: await this.#overview() })
        : accept({ type: 'accounts', page: await accountPage(this.#commands, request) });
    });
    return answered.ok ? answered.value : answered;
  }

  async #facts(): Promise<NodeFacts> {
    return (await this.#control.promise).facts();
  }

  async #survey() {
    const facts = await this.#facts();
    const others = await this.reports.collect(facts.status.cluster.peers);
    return {
      others,
      overview: overviewOf(facts, others, this.#commands.nowMs(), this.failures.list()),
    };
  }

  async #overview(): Promise<Overview> {
    const { cluster } = this.#commands;
    const { overview } = await this.#survey();
    const { register, devices, pools, contact = '', notice = '' } = await accountSettings(cluster);
    return {
      ...overview,
      operator: { contact, notice },
      level: cluster.clusterVersion,
      settings: { register, devices, pools },
    };
  }

  async #change(device: Device, change: Change): Promise<Result<Answer>> {
    const { cluster, view } = this.#commands;
    // The operator may just have demoted this person through another node.
    await cluster.barrier(META);
    if (!(await this.allows(device))) return NOT_ADMIN;
    const target = change.op === 'suspend' && (await findAccount(this.#commands, change.account));
    if (target && (await view.isAdmin(target))) {
      return refuse('CHAIN_AUTHORITY', 'only the operator suspends an administrator');
    }
    const { act } = await this.#control.promise;
    const done = await act(controlRequestOf(change), `administrator ${accountId(device.user)}`);
    if (change.op === 'invite' && 'value' in done) {
      const { link, expiresAtMs } = done.value as InviteAnswer;
      return accept({ type: 'accountInvite', link, expiry: Math.floor(expiresAtMs) });
    }
    if ('answer' in done || done.ok) return accept({ type: 'ok' });
    return done.code in ERRORS
      ? refuse(done.code as ErrorCode, done.detail)
      : clusterRefusal(new ClusterError(done.code as ClusterErrorCode, done.detail));
  }
}

function controlRequestOf(change: Change): ControlRequest {
  if (change.op === 'invite') return { op: 'invite-first-admin' };
  if (change.op === 'operator') return { ...change, op: 'set-operator' };
  if (change.op !== 'settings') return { op: change.op, account: change.account };
  const { register = '', devices = '', pools = '' } = change;
  return { op: 'set-account-settings', register, devices: `${devices}`, pools: `${pools}` };
}
