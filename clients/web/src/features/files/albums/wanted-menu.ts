import type { Id } from '@rockpool/client-core';
import { Held } from '../../../ui/held.ts';

/** The photo whose menu the viewer has asked for. Menus belong to the conversation, so its album opens it. */
export const wantedMenu = new Held<Id | undefined>(undefined);
