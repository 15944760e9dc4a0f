// Defines the page that browsers get while no node is ready. The page reloads itself.

export const NO_NODE_PAGE = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="refresh" content="2">
<meta name="viewport" content="width=device-width">
<title>Rockpool is starting</title>
<h1>Rockpool is not ready yet</h1>
<p>None of its servers answers at the moment. They may be starting, or being started again.
This page reloads every two seconds.</p>
<p>Open conversations continue: they run directly between devices.</p>
</html>
`;
