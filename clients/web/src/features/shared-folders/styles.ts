// The page has one style sheet, which every visit loads. These styles are a file of their own, because few visits need them.

import href from './shared-folders.css?url';

const link = Object.assign(document.createElement('link'), { rel: 'stylesheet', href });
document.head.append(link);
