"use strict";
// The reader's time zone, leases that count down, and dialogs that the keyboard reaches.
(() => {
  // Times are shown and typed in this browser's zone, so the server must know it before it writes a page.
  const zone = `time_zone=${Intl.DateTimeFormat().resolvedOptions().timeZone}`;
  const isKnown = () => document.cookie.split("; ").includes(zone);
  if (!isKnown()) {
    document.cookie = `${zone}; path=/admin/; max-age=31536000; samesite=lax`;
    if (isKnown() && !location.pathname.endsWith("/login/")) location.reload();
  }

  function spoken(seconds) {
    const whole = Math.max(0, Math.floor(seconds));
    if (whole < 60) return `${whole} s`;
    if (whole < 3600) return `${Math.floor(whole / 60)} min ${whole % 60} s`;
    return `${Math.floor(whole / 3600)} h ${Math.floor((whole % 3600) / 60)} min`;
  }

  // By length, not by the local clock: the server said how many seconds were left when it wrote the page.
  const deadlines = new WeakMap();
  function countDown() {
    for (const node of document.querySelectorAll(".az-left")) {
      const told = Number(node.dataset.left);
      // Only the server knows that a lease is overdue. Since it wrote the page, the runner may have renewed or reported.
      if (told <= 0) continue;
      if (!deadlines.has(node)) deadlines.set(node, performance.now() + told * 1000);
      const left = (deadlines.get(node) - performance.now()) / 1000;
      node.textContent = left > 0 ? spoken(left) : "renewed or ended";
    }
  }

  setInterval(() => document.querySelectorAll("b[data-left]").forEach(contestClock), 1000);

  // j and k lead to the next and the previous submission, unless somebody types.
  document.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.target.matches("input, textarea, select")) return;
    document.querySelector(`a[data-key="${CSS.escape(event.key)}"]`)?.click();
  });

  // No part has an address of its own, and none is animated. An upload may take longer than htmx's usual minute.
  // A printout's page has no htmx.
  Object.assign(window.htmx?.config ?? {}, { history: false, defaultSettleDelay: 0, defaultTimeout: 0 });

  // A part that is fetched again after the session ended must not show the login page inside the dashboard.
  document.addEventListener("htmx:before:swap", (event) => {
    if (!new URL(event.detail.ctx.response.raw.url, location).pathname.endsWith("/login/")) return;
    event.preventDefault();
    // A reload would lose what was typed.
    const dialog = document.getElementById("dialog");
    const isTyped = [...document.querySelectorAll("textarea")].some((field) => field.value && field.offsetParent);
    if (!isTyped) location.reload();
    else if (dialog) sayInDialog(dialog, "Nothing was done: your login has ended. Log in again in another tab, then send this once more.");
  });
  // A login in another tab gives the browser a new token.
  document.addEventListener("htmx:config:request", ({ detail: { ctx } }) => {
    // The site's own HTTPS has a cookie of another name: config/operations/server/https_cookies.py.
    const ofHttps = location.protocol === "https:" && document.cookie.match(/(?:^|; )__Secure-csrftoken=(\w+)/);
    const token = ofHttps || document.cookie.match(/(?:^|; )csrftoken=(\w+)/);
    if (token && ctx.request.body.has("csrfmiddlewaretoken")) ctx.request.body.set("csrfmiddlewaretoken", token[1]);
  });
  // A question for confirmation then comes with 200, which the browser does not log: config/shared/pages/not_done.py.
  document.addEventListener("formdata", ({ formData }) => {
    if (formData.has("form_token")) formData.set("shows_questions", "1");
  });
  // A dialog that did nothing comes back with this status, and says why.
  const NOT_DONE = 422;
  const isRefusingDialog = ({ response, text }) => response.status === NOT_DONE && text.includes('id="dialog"');
  const hasFailed = (ctx) => ctx.response.status >= 400 && !isRefusingDialog(ctx);
  // htmx would put an error's page in the place of the part.
  document.addEventListener("htmx:before:swap", (event) => {
    if (hasFailed(event.detail.ctx)) event.preventDefault();
  });
  // A dialog that got no answer, or a refusal, must not look as if nothing had been asked.
  function tellInDialog(dialog, status) {
    const words = status
      ? "Nothing was done. You may lack the permission by now, or what it is about is gone: reload the page."
      : "No answer from the server. It may have been done all the same: look at the page before you try again.";
    sayInDialog(dialog, words);
  }
  function sayInDialog(dialog, words) {
    const said = dialog.querySelector("[data-unanswered]") ?? document.createElement("p");
    said.dataset.unanswered = "1";
    said.className = "az-bad";
    said.setAttribute("role", "alert");
    said.textContent = words;
    dialog.querySelector("#dialog-form")?.prepend(said);
    said.scrollIntoView({ block: "center" });
  }
  // Numbers that stopped coming are old; the page must say so rather than look healthy.
  function tellOfFailure(target, status) {
    if (target?.id === "dialog") tellInDialog(target, status < 500 ? status : 0);
    else {
      target?.classList.add("az-stale");
      target?.classList.toggle("az-gone", status === 404);
    }
  }
  document.addEventListener("htmx:error", ({ detail: { ctx } }) => tellOfFailure(ctx?.target, 0));
  document.addEventListener("htmx:response:error", ({ detail: { ctx } }) => {
    if (hasFailed(ctx)) tellOfFailure(ctx.target, ctx.response.status);
  });
  document.addEventListener("htmx:after:swap", ({ detail: { ctx } }) => ctx.target.classList.remove("az-stale"));

  // A file stays chosen when its dialog comes back, but the box beside it is new.
  document.addEventListener("htmx:after:swap", () => {
    for (const field of document.querySelectorAll("input[type=file][hx-preserve]")) {
      const box = field.closest("label")?.querySelector("input[type=text]");
      if (box && field.files.length) box.value = field.files[0].name;
    }
  });

  // While somebody works with a live list, its rows stay in place, and only their cells are renewed.
  const keyOf = (row) => row.querySelector("a[href]")?.getAttribute("href");
  const rowsIn = (place) => new Map([...place.querySelectorAll("tr.data-row")].map((row) => [keyOf(row), row]));
  function renewRow(row, fresh) {
    row.classList.toggle("az-unlisted", !fresh);
    for (const cell of fresh?.cells ?? []) {
      const old = row.cells[cell.cellIndex];
      if (old.matches(":focus-within") || old.querySelector("input") || old.textContent === cell.textContent) continue;
      old.innerHTML = cell.innerHTML;
      htmx.process(old);
    }
  }
  document.addEventListener("htmx:before:swap", (event) => {
    const { target: part, text } = event.detail.ctx;
    // A click is lost if its button is replaced before it is let go.
    if (part?.matches("[hx-trigger^=every]:active")) event.preventDefault();
    if (event.defaultPrevented || !part?.matches("[data-list]")) return;
    const page = new DOMParser().parseFromString(text, "text/html");
    document.getElementById("totals")?.replaceWith(page.getElementById("totals"));
    const [rows, fresh] = [rowsIn(part), rowsIn(page)];
    const isInUse = part.querySelector("input:checked, :focus-visible, :active") || document.getElementById("dialog")?.offsetParent;
    if (!isInUse && [...rows.keys()].join() !== [...fresh.keys()].join()) return;
    event.preventDefault();
    part.classList.remove("az-stale");
    for (const [key, row] of rows) renewRow(row, fresh.get(key));
  });
  // Unfold sets up a list's boxes only when the page loads. It never lets go of them, so a new list waits for its first click.
  document.addEventListener("htmx:after:settle", ({ target: list }) => {
    const boxes = list.matches?.("[data-list]") ? list.querySelectorAll("tr input.action-select") : [];
    if (boxes.length) list.addEventListener("click", () => Actions(boxes, { parent: list }), { capture: true, once: true });
  });

  // A part that keeps itself fresh must not take the focus from whoever walks through its links by keyboard.
  let walked = null;
  const addressOf = (link) => link.getAttribute("hx-get") ?? link.getAttribute("href");
  const linksTo = (part, address) => [...(part?.querySelectorAll("a[href]") ?? [])].filter((link) => addressOf(link) === address);
  document.addEventListener("htmx:before:swap", (event) => {
    if (event.defaultPrevented) return;
    const { target } = event.detail.ctx;
    const focused = document.activeElement;
    if (!target?.getAttribute("hx-trigger")?.startsWith("every") || !target.contains(focused) || !focused.matches("a[href]")) return;
    const address = addressOf(focused);
    walked = { part: target.id, address, place: linksTo(target, address).indexOf(focused) };
  });
  document.addEventListener("htmx:after:swap", () => {
    if (walked) linksTo(document.getElementById(walked.part), walked.address)[walked.place]?.focus({ preventScroll: true });
    walked = null;
  });

  // Enter in the search opens what was found first, also when it is pressed before the answer is there.
  let found = null,
    isAwaited = false;
  document.addEventListener(
    "keydown",
    (event) => {
      if (event.target.id !== "search-input-command") return;
      isAwaited = event.key === "Enter" && found !== event.target.value;
      if (!isAwaited) return;
      event.preventDefault();
      event.stopImmediatePropagation();
    },
    true,
  );
  document.addEventListener("htmx:after:swap", ({ detail: { ctx } }) => {
    if (ctx.target.id !== "command-results") return;
    found = new URL(ctx.response.raw.url).searchParams.get("s");
    const first = ctx.target.querySelector("li a");
    Alpine.$data(ctx.target).currentIndex = first ? 1 : 0;
    if (first && isAwaited) location.assign(first.href);
  });

  // A page that asks is answered once, however often its button is pressed; coming back to it asks anew.
  const answered = new Set();
  document.addEventListener("submit", (event) => {
    if (!event.target.classList.contains("az-dialog")) return;
    if (answered.has(event.target)) event.preventDefault();
    answered.add(event.target);
  });
  addEventListener("pageshow", () => answered.clear());

  // A hidden field cannot take the focus. Alpine shows it with the next frame, which can be late.
  // `act` is called each time the element appears, until it disconnects the observer.
  function whenShown(element, act) {
    if (!element) return;
    const observer = new IntersectionObserver((changes) => {
      if (changes.some((change) => change.isIntersecting)) act(observer);
    });
    observer.observe(element);
  }

  // Not while somebody types in it already: half a password would end in the reason, for all to read.
  function focusDialog() {
    const dialog = document.getElementById("dialog");
    if (!dialog || dialog.contains(document.activeElement)) return;
    const fields = ":is(textarea, input:not([type=hidden]), select)";
    (dialog.querySelector(`.errors ${fields}`) ?? dialog.querySelector("[autofocus]") ?? dialog.querySelector(fields))?.focus();
  }

  // A form that comes back unsaved shows why, however long it is. A question comes with an .errornote too.
  function showRefusal(place) {
    // A dialog that stays open has plainly not saved, so there the faulty field matters more than the note.
    const reason = place?.querySelector("#dialog .errors") ?? place?.querySelector(".errornote, form .errors");
    reason?.scrollIntoView({ block: "center" });
  }

  // The other pages of the teams' site may not be framed, so the preview opens them in a new tab.
  function openLinksOutside({ target }) {
    if (!target.matches?.("iframe[data-preview]")) return;
    for (const link of target.contentDocument?.querySelectorAll("a[href^='/'], a[href^='http'], form") ?? []) link.target = "_blank";
  }
  document.addEventListener("load", openLinksOutside, true);
  // What can be dragged can be moved by the arrow keys.
  document.addEventListener("keydown", (event) => {
    const row = event.target.closest?.(".az-handle")?.closest("tr");
    const other = event.key === "ArrowUp" ? row?.previousElementSibling : event.key === "ArrowDown" ? row?.nextElementSibling : null;
    if (!other) return;
    event.preventDefault();
    other[event.key === "ArrowUp" ? "before" : "after"](row);
    row.closest("form").requestSubmit();
  });

  document.addEventListener("click", (event) => event.target.closest("[data-print]") && print());
  addEventListener("load", () => document.body.matches("[data-print-now]") && print());

  // Unfold's icons are words in a font: a screen reader would read "gavel Jobs". Buttons with nothing but an icon need a name.
  function nameForScreenReaders() {
    for (const icon of document.querySelectorAll(".material-symbols-outlined:not([aria-hidden], [aria-label])"))
      icon.setAttribute("aria-hidden", "true");
    document.getElementById("main")?.setAttribute("role", "main");
    document.getElementById("searchbar-submit")?.setAttribute("aria-label", "Search");
    document.querySelector('a[href="/admin/"]:has(> .material-symbols-outlined)')?.setAttribute("aria-label", "Home");
    document.querySelector('a[href="#"][x-on\\:click^="showActions"]')?.setAttribute("aria-label", "Actions");
  }

  let opener = null;
  document.addEventListener("htmx:before:request", ({ detail: { ctx } }) => {
    if (ctx.target?.id === "modal-content") opener = ctx.sourceElement;
  });
  // A dialog that has saved loads the page again. The keyboard then goes on where the dialog was opened.
  let openerId = "";
  document.addEventListener("htmx:before:request", ({ detail: { ctx } }) => {
    if (ctx.target?.id === "modal-content" && !ctx.target.contains(ctx.sourceElement)) openerId = ctx.sourceElement.id;
  });
  document.addEventListener("htmx:after:request", ({ detail: { ctx } }) => {
    if (openerId && ctx.hx.refresh) sessionStorage.setItem("opener", openerId);
  });
  addEventListener("load", () => {
    const id = sessionStorage.getItem("opener");
    sessionStorage.removeItem("opener");
    if (id) document.getElementById(id)?.focus();
  });
  document.addEventListener("htmx:after:settle", ({ target }) => {
    nameForScreenReaders();
    countDown();
    if (target.id === "modal-content" || target.id === "dialog") {
      Alpine.$data(target).openModal = true;
      const dialog = document.getElementById("dialog");
      whenShown(dialog, (observer) => {
        observer.disconnect();
        focusDialog();
        showRefusal(dialog);
      });
    }
  });
  document.addEventListener("keydown", (event) => {
    const dialog = document.getElementById("dialog");
    if (event.key !== "Escape" || !dialog?.offsetParent) return;
    // A live part may have replaced the button meanwhile.
    if (opener && !opener.isConnected) [opener] = linksTo(document, addressOf(opener));
    opener?.focus();
  });

  // Unfold keeps the state of a page in what its function `theme` returns. Two of its habits are changed here.
  function pageState(...given) {
    const state = theme(...given);
    const bindings = state.themeBindings;

    // It would close the side bar on a laptop of 1280 pixels, and on a phone whenever a live part changes its height.
    delete bindings["x-resize.window"];
    const startsOpen = state.sidebarOpen;
    state.sidebarOpen = startsOpen();
    matchMedia("(min-width: 1280px)").addEventListener("change", () => (Alpine.$data(document.body).sidebarOpen = startsOpen()));

    // Its shortcuts also act while somebody picks from a list by typing. Only the one that the search field shows is kept.
    const onKey = bindings["x-on:keydown.window"];
    bindings["x-on:keydown.window"] = (event) => event.key === "/" && onKey(event);
    return state;
  }
  document.addEventListener("alpine:init", () => Alpine.data("theme", pageState));

  document.addEventListener("DOMContentLoaded", () => {
    nameForScreenReaders();
    countDown();
    setInterval(countDown, 1000);
    showRefusal(document);
    const search = document.getElementById("search-input-command");
    whenShown(search, () => search.focus());
  });
})();

// A new contest's kind proposes its times: only an ICPC contest freezes, and a class has no end. What the director typed stays.
document.addEventListener("change", ({ target: field }) => {
  if (!field.form?.matches("[data-new-contest]")) return;
  field.dataset.typed = "1";
  if (field.name !== "kind") return;
  for (const [name, applies] of Object.entries({ freeze: field.value === "icpc", length: field.value !== "class" })) {
    const input = field.form.elements.namedItem(name);
    if (!input.dataset.typed) input.value = applies ? input.defaultValue : "";
  }
  const { freeze } = field.form.elements;
  freeze.closest(".group").style.display = field.value === "class" && !freeze.value ? "none" : "";
});
