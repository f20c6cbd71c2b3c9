"use strict";
// A contest's clock, on the teams' pages and on the operators': 2:12:48, or from two days on 6 d 2:12:48.
const contestClock = (() => {
  // By length, not by the local clock: the server said how many seconds were left when it wrote the page.
  const goals = new WeakMap();
  const two = (number) => String(number).padStart(2, "0");
  // Writes the time that is left into the node, and returns its seconds.
  return (node) => {
    const most = Number(node.dataset.left);
    if (!goals.has(node)) goals.set(node, performance.now() + (most + Number(node.dataset.still ?? 0)) * 1000);
    const left = Math.min(most, (goals.get(node) - performance.now()) / 1000);
    const whole = Math.max(0, Math.ceil(left));
    const hours = Math.floor(whole / 3600);
    const first = hours < 48 ? hours : `${Math.floor(hours / 24)} d ${hours % 24}`;
    node.textContent = `${first}:${two(Math.floor((whole % 3600) / 60))}:${two(whole % 60)}`;
    return left;
  };
})();
