"use strict";
// More teams than fit take turns, every 20 seconds or by the arrow keys.
(() => {
  const TURN = 20000;
  // The number of teams can change while the page is open.
  const pages = () => document.getElementById("standings").dataset;
  const RETRY = 2500;
  const backOff = new polls.BackOff();
  // Nobody reloads a wall: while the server does not answer, the last page stays.
  async function go(from) {
    // The rest of the query, such as the group, stays.
    const address = new URL(location.href);
    address.searchParams.set("from", from);
    const answer = await polls.get(address);
    if (answer?.ok) return location.replace(address);
    backOff.fail(RETRY, answer?.headers.get("Retry-After"));
    setTimeout(go, backOff.left, answer?.status === 404 ? 0 : from);
  }
  function turn() {
    const shown = new URLSearchParams(location.search).get("from") ?? "0";
    if (pages().next === shown) setTimeout(turn, TURN);
    else go(pages().next);
  }
  setTimeout(turn, TURN);
  document.addEventListener("keydown", ({ key }) => {
    if (key === "ArrowRight") go(pages().next);
    if (key === "ArrowLeft") go(pages().previous);
  });
})();
