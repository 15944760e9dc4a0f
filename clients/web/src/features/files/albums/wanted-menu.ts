import type { Id } from '@rockpool/client-core';
import { Observable } from '../../../ui/observable.ts';

/** The photo whose menu the viewer has asked for. Menus belong to the conversation, so its album opens it. */
export const wantedMenu = new Observable<Id | undefined>(undefined);
