// [APP-5] Handles a device's request to revoke a pass, the credential that the device has issued to an app.

import { type Bytes, type Ref, type Result, refuse } from '@rockpool/protocol';
import { APPS_CLUSTER_VERSION } from '../directory/ended-passes.ts';
import { withCluster } from './cluster-refusal.ts';
import { type Appended, type CommandContext, submitCommand } from './command-context.ts';

export async function endAppPass(
  context: CommandContext,
  { user, device }: { readonly user: Ref; readonly device: Bytes },
  { pass, expiry }: { readonly pass: Bytes; readonly expiry: number },
): Promise<Result<Appended>> {
  // The cluster version is checked here, because a node of the previous release would refuse the command with another
  // error code.
  if (context.cluster.clusterVersion < APPS_CLUSTER_VERSION)
    return refuse('CHAIN_LEVEL', 'app passes need level 4');
  const command = { kind: 'endAppPass', user, device, pass, expiry } as const;
  return await withCluster(() => submitCommand(context, user[0], command));
}
