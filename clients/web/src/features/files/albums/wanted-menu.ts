// Lets the photo viewer ask the conversation to open a photo's menu.

import type { Id } from '@rockpool/client-core';
import { Observable } from '../../../ui/observable.ts';

/**
 * The id of the photo whose menu the viewer has asked for. Menus belong to the conversation, so the photo's album opens
 * the menu.
 */
export const wantedMenu = new Observable<Id | undefined>(undefined);
