"use strict";
// Requests that a page makes by itself. A busy server refuses them first (config/operations/server/admission.py), and they must then come less often.
const polls = (() => {
  const HEADERS = { "X-Requested-With": "poll" };
  const LONGEST_PAUSE_MS = 60000;

  // The pause after failures in a row. It doubles with each, and is never shorter than the server asks.
  class BackOff {
    failures = 0;
    until = 0;
    askedUntil = 0;

    get left() {
      return Math.max(0, this.until - Date.now());
    }

    fail(usualPause, retryAfter) {
      this.failures += 1;
      const asked = (Number(retryAfter) || 0) * 1000;
      this.askedUntil = Date.now() + asked;
      const doubled = usualPause * 2 ** this.failures;
      const longest = Math.min(Math.max(doubled, 2 * asked), LONGEST_PAUSE_MS);
      // Pages that failed together must not come back together.
      this.until = Date.now() + Math.max(asked, (longest * (1 + Math.random())) / 2);
    }

    // End the pause at most this long after the time that the server asked for.
    shorten(longest) {
      const latest = this.askedUntil + longest;
      if (this.until > latest) this.until = latest - (Math.random() * longest) / 2;
    }

    reset() {
      this.failures = 0;
      this.until = 0;
    }
  }

  // Return a signal that ends a request after this time. Safari 15 has no AbortSignal.timeout.
  function timeLimit(milliseconds) {
    const controller = new AbortController();
    setTimeout(() => controller.abort(), milliseconds);
    return controller.signal;
  }

  // Return the answer, or null if there is none. The browser gives a free connection to a person's request first.
  function get(address, headers = {}) {
    // The browser's cache would answer a 304 with the old page, and its clock would be wrong.
    const how = { headers: { ...HEADERS, ...headers }, cache: "no-store", priority: "low", signal: timeLimit(30000) };
    return fetch(address, how).catch(() => null);
  }

  // A 503 alone can also mean a failed storage, or a proxy without a server.
  const isBusy = (answer) => Boolean(answer?.headers.has("X-Busy"));

  // The parts that htmx fetches "every" few seconds.
  const ofParts = new BackOff();
  const isPoll = ({ sourceElement }) => sourceElement.getAttribute("hx-trigger")?.startsWith("every");
  document.addEventListener("htmx:config:request", (event) => {
    if (!isPoll(event.detail.ctx)) return;
    Object.assign(event.detail.ctx.request.headers, HEADERS);
    if (ofParts.left) event.preventDefault();
  });
  document.addEventListener("htmx:after:request", ({ detail: { ctx } }) => {
    if (!isPoll(ctx)) return;
    if (ctx.response.status === 503) ofParts.fail(1000, ctx.response.headers.get("Retry-After"));
    else ofParts.reset();
  });

  return { BackOff, get, isBusy, timeLimit };
})();
