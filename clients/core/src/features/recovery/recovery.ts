// Connects the actions for the paper key to the engine.

import { toCleanLine } from '@rockpool/protocol';
import type { FeatureContext } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import { signInBy } from '../sign-in/sign-in.ts';
import type { recovery } from './api.ts';
import { createPaperAccount } from './create-paper-account.ts';
import { addPaperKey, createPaperKey, removePaperKey } from './paper-key.ts';
import { recoverAccount } from './recover-account.ts';
import { findPaperKeyUse, undoPaperKeyUse } from './undo-paper-key-use.ts';

export function start(engine: FeatureContext): DevicePluginOf<typeof recovery> {
  return {
    actions: {
      createPaperKey: () => createPaperKey(engine),
      createPaperAccount: (text, name = '', isRestorable = false) =>
        createPaperAccount(engine, text, { name: toCleanLine(name), isRestorable }),
      addPaperKey: (text, former) => addPaperKey(engine, text, former),
      removePaperKey: () => removePaperKey(engine),
      recoverAccount: (typed, makesPasskey, removedIds = []) =>
        signInBy(engine, () => recoverAccount(engine, typed, makesPasskey, removedIds)),
      findPaperKeyUse: (afterMs) => findPaperKeyUse(engine, afterMs),
      undoPaperKeyUse: (afterMs, text, former) => undoPaperKeyUse(engine, afterMs, text, former),
    },
  };
}
