// Lets the photo viewer ask the conversation to open a photo's menu.

import type { Id } from '@rockpool/client-core';
import { Observable } from '../../../ui/observable.ts';

/** The id of the photo whose menu should open. The `Album` component that shows this photo watches it and opens it. */
export const requestedMenu = new Observable<Id | undefined>(undefined);
