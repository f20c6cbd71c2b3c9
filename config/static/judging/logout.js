"use strict";
// For every page behind a login: the next person at this computer must not see it, by Back or in a window that was left open.
(() => {
  // Before Safari 15.4, other windows cannot be told.
  const channel = window.BroadcastChannel ? new BroadcastChannel("assize-logout") : null;
  let isLoggingOut = false;

  function hide() {
    // The layout stays, so that the page comes back where it was scrolled to.
    Object.assign(document.documentElement.style, { visibility: "hidden", opacity: 0 });
    document.title = "Assize";
  }

  document.addEventListener("submit", ({ target: form }) => {
    isLoggingOut = /\/logout\/?$/.test(form.getAttribute("action"));
  });
  window.addEventListener("pagehide", ({ persisted }) => {
    // Some browsers keep a page in their back/forward cache in spite of `no-store`.
    if (persisted) hide();
    // Only now has the server ended the session.
    if (isLoggingOut) channel?.postMessage("done");
  });
  // The server decides what this address shows now.
  window.addEventListener("pageshow", ({ persisted }) => persisted && location.reload());
  channel?.addEventListener("message", () => {
    hide();
    // A reload would send a refused form again.
    location.replace(location.pathname + location.search);
  });
})();
