"use strict";
// More teams than fit take turns, every 20 seconds or by the arrow keys. Every page is read again, so that the board moves.
(() => {
  const { next, previous } = document.body.dataset;
  // Nobody reloads a wall: while the server does not answer, the last page stays.
  async function go(from) {
    // The rest of the query, such as the group, stays.
    const address = new URL(location.href);
    address.searchParams.set("from", from);
    const answer = await fetch(address).catch(() => null);
    if (answer?.ok) location.replace(address);
    else setTimeout(go, 5000, answer?.status === 404 ? 0 : from);
  }
  setTimeout(go, 20000, next);
  document.addEventListener("keydown", ({ key }) => {
    if (key === "ArrowRight") go(next);
    if (key === "ArrowLeft") go(previous);
  });
})();
