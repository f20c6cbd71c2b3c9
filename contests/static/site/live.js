"use strict";
// Keep the parts with `data-live` fresh. A stream of events (contests/site/live/) brings most of them, and says when the page must
// fetch its own address for the others. Without a stream, the page fetches that address now and then.
// A page that may not hold a stream (windows.js) takes a brief one now and then, which ends after its first events.
// tests/benchmarks/scripted_page.py repeats these rules.
(() => {
  const page = document.getElementById("stream")?.dataset;
  if (!page || !document.querySelector("[data-live]")) return;

  const CLOCK = "time-left";
  const SECOND = 1000;
  const isBoard = Boolean(document.getElementById("standings"));
  const isTeam = Boolean(document.getElementById("notice"));
  const POLL = (isBoard ? 10 : 15) * SECOND;
  const WAITING_POLL = 2 * SECOND;
  // On these pages the stream brings the team's submissions, shortly after it has told that they have changed.
  const route = new URL(page.address, location.href).searchParams.get("kind");
  const OWN_PARTS_WAIT = ["contest", "problem", "scoreboard", "submissions"].includes(route) ? 5 * SECOND : 0;
  const LONGEST_PAUSE = 40 * SECOND;
  // A team's page that is known to be outdated, or whose server is away, waits only about this long.
  const CATCH_UP = 6 * SECOND;
  // A proxy that collects the stream lets nothing through. Later, the server sends a ping every 15 seconds.
  const FIRST_SILENCE = 10 * SECOND;
  const SILENCE = 40 * SECOND;

  const tell = (name, detail) => document.dispatchEvent(new CustomEvent(`assize:${name}`, { detail }));
  const pollPause = () => (document.querySelector("[data-waiting]") ? WAITING_POLL : POLL);
  const backOff = (failures) => Math.min(SECOND * 3 ** failures, LONGEST_PAUSE);
  const contest = page.address.split("?")[0];

  const place = new windows.Place(() => (place.isGranted ? connect() : giveUpStream()));
  let source = null;
  let isBrief = false;
  // Another window has heard of a change since this one last asked.
  let isBehind = false;
  // What the stream has told; null while there is none, or while it has told nothing.
  let told = null;
  // The fingerprints of what the page shows.
  const shown = { setup: page.setup, own: page.own, features: page.features, first: "" };
  // The stream brings all that the others stand for on a scoreboard.
  const followed = isBoard ? ["own", "features"] : Object.keys(shown);
  const differs = (name) => followed.includes(name) && told?.fingerprints && told.fingerprints[name] !== shown[name];
  // Over so many milliseconds the open pages spread what they would all do at once.
  let spread = SECOND;
  let heardAt = new Date();
  let streamFailures = 0;
  // The last fetch failed, and not because the server is busy. Asking a server that is away costs it nothing.
  let isAway = false;
  // Fetched pages in a row that differed from what the stream has told.
  let mismatches = 0;
  const fetchBackOff = new polls.BackOff();
  let etag = "";

  // One timer for each purpose.
  const timers = new Map();
  function cancel(act) {
    clearTimeout(timers.get(act)?.id);
    timers.delete(act);
  }
  function after(pause, act) {
    cancel(act);
    const id = setTimeout(() => {
      timers.delete(act);
      act();
    }, pause);
    timers.set(act, { id, at: Date.now() + pause });
  }
  function within(pause, act) {
    if (!(timers.get(act)?.at <= Date.now() + pause)) after(pause, act);
  }

  function heard() {
    heardAt = new Date();
    isAway = false;
    tell("connected");
  }

  // The stream.

  function connect() {
    close();
    // A hidden tab needs only a team's news, and no rows.
    if (document.hidden && !isTeam) return;
    const address = new URL(page.address, location.href);
    if (document.hidden && isBoard) address.searchParams.set("kind", "other");
    isBrief = !place.isGranted;
    isBehind = false;
    if (isBrief) address.searchParams.set("brief", "1");
    else if (shown.own) address.searchParams.set("shown", shown.own);
    source = new EventSource(address);
    source.addEventListener("page", ({ data }) => receivePage(JSON.parse(data)));
    source.addEventListener("rows", ({ data }) => receiveRows(JSON.parse(data)));
    source.addEventListener("own", ({ data }) => receiveOwn(JSON.parse(data)));
    source.addEventListener("ping", ({ data }) => {
      spread = Math.max(JSON.parse(data).spread, 1) * SECOND;
      streamFailures = 0;
      alive();
      // The page does not reload while somebody is typing, so it is told again.
      if (told.stage !== page.stage) tell("stage");
      if (isBrief) pause();
    });
    // The browser's own reconnection would bring all readers back in the same second.
    source.addEventListener("error", lost);
    // A slow server must not lose the work that it has done for this stream again and again.
    after(isBrief || !streamFailures ? FIRST_SILENCE : SILENCE, lost);
  }

  function close() {
    source?.close();
    source = null;
    cancel(lost);
    cancel(connect);
  }

  function pause() {
    close();
    after((isBehind ? SECOND : pollPause()) * (1 + Math.random()), connect);
  }

  function giveUpStream() {
    if (!source || isBrief) return;
    if (told) pause();
    else connect();
  }

  function takePlace() {
    const hadPlace = place.isGranted;
    place.take();
    if (!hadPlace) connect();
  }

  function alive() {
    heard();
    cancel(poll);
    after(SILENCE, lost);
  }

  function lost() {
    close();
    const longest = isTeam && isAway ? CATCH_UP : LONGEST_PAUSE;
    const half = Math.min(backOff(streamFailures++), longest) / 2;
    const wait = half + Math.random() * Math.max(half, spread);
    after(wait, connect);
    // After a restart the stream is back before the poll is due. A team that waits for a verdict does not wait for that.
    const isWaiting = pollPause() === WAITING_POLL;
    within(isWaiting || !told ? pollPause() : wait + SECOND + Math.random() * spread, poll);
    told = null;
  }

  function receivePage({ whole, parts = {}, clock, ...facts }) {
    // After a team's login has ended, a public contest still sends a stream: the public's.
    const isOfTeam = "fingerprints" in facts;
    if (whole && isTeam && !isOfTeam && page.kind !== "hall") {
      lost();
      return after(0, poll);
    }
    const own = () => told?.fingerprints?.own;
    const ownBefore = own();
    if (whole) told = { parts: {}, board: told?.board };
    else windows.tell("changed-elsewhere", contest);
    // The server takes new streams again, so it is no longer busy.
    if (whole && !isBrief) fetchBackOff.reset();
    Object.assign(told, facts);
    Object.assign(told.parts, parts);
    etag = "";
    alive();
    if (told.stage !== page.stage) tell("stage");
    show(clock ? { ...parts, [CLOCK]: clock } : parts);
    const isOwnNew = own() !== ownBefore;
    // The last fetched page may have been ahead of the stream. That must not delay the verdict.
    if (isOwnNew) mismatches = 0;
    // A new stream may be a brief one, which brings no submissions.
    fetchIfOutdated(whole ? 0 : OWN_PARTS_WAIT);
    // Only the page's own address tells whether a login has begun again in another tab, or a room has allowed this computer.
    if (whole && document.querySelector("#login-ended:not([hidden]), #refused:not([hidden])")) within(SECOND, refresh);
    if (isOwnNew) tell("own");
  }

  function receiveOwn({ parts }) {
    alive();
    if (!differs("own") && !differs("first")) return;
    Object.assign(shown, { own: told.fingerprints.own, first: told.fingerprints.first });
    // The list of problems holds parts that the stream keeps current by themselves.
    show({ ...parts, ...told.parts });
    cancel(refresh);
    fetchIfOutdated();
  }

  function receiveRows({ whole, head, ranks, results }) {
    const earlier = told.board;
    const resolve = (list, name) => list?.map((one) => (typeof one === "number" ? earlier[name][one] : one)) ?? earlier[name];
    told.board = { head: head ?? earlier.head, ranks: resolve(ranks, "ranks"), results: resolve(results, "results") };
    alive();
    if (whole) liveParts.forgetRows();
    else windows.tell("changed-elsewhere", contest);
    show({});
  }

  function show(parts) {
    for (const [id, html] of Object.entries(parts)) {
      const node = document.getElementById(id);
      if (node) liveParts.update(node, liveParts.parse(html));
    }
    if (told.board) liveParts.drawBoard(told.board, told.row);
    tell("changed");
  }

  // The page's own address.

  function fetchIfOutdated(ownPartsWait = 0) {
    if (!fetchedParts().length) return;
    if (differs("own")) fetchBackOff.shorten(CATCH_UP + spread);
    const wait = Math.max(fetchBackOff.left, mismatches ? backOff(mismatches) / 2 : 0);
    if (differs("features")) within(wait, refresh);
    else if (differs("own") || differs("first")) within(Math.max(wait, ownPartsWait), refresh);
    // That is so for all teams at once, and a page costs more than a stream.
    else if (differs("setup")) within(wait + Math.random() * 3 * spread, refresh);
    // A place in the queue changes with other teams' submissions.
    else if (document.querySelector("#sent[data-waiting],#sent [data-waiting]")) within(wait + POLL + spread, refresh);
    else cancel(refresh);
  }

  // What the stream brings may be newer than a fetched page.
  const fetchedParts = () => [...document.querySelectorAll("[data-live]")].filter(({ id }) => !told || !(id in told.parts || id === CLOCK));

  let isFetching = false;
  async function refresh() {
    if (isFetching) return;
    if (fetchBackOff.left) return fetchIfOutdated();
    isFetching = true;
    const wanted = JSON.stringify(told?.fingerprints);
    const first = told?.fingerprints?.first;
    const isShown = await fetchParts().finally(() => (isFetching = false));
    if (isShown && first !== undefined) shown.first = first;
    // A page can be newer than the stream for a while, or come from a proxy's cache.
    const isSettled = isShown && told?.fingerprints && !["setup", "own", "features"].some(differs);
    // A failed fetch has its own pause.
    mismatches = isSettled || fetchBackOff.left || wanted !== JSON.stringify(told?.fingerprints) ? 0 : mismatches + 1;
    fetchIfOutdated();
  }

  // Return true if the page now shows what its address gives. A problem's page asks by the problem's id: letters can change.
  async function fetchParts() {
    const ownBefore = shown.own;
    const answer = await polls.get((page.self ?? location.pathname) + location.search, etag ? { "If-None-Match": etag } : {});
    const text = await answer?.text().catch(() => null);
    if (typeof text !== "string" || answer.status >= 500) {
      fetchBackOff.fail(pollPause(), answer?.headers.get("Retry-After"));
      isAway = !polls.isBusy(answer);
      tell("disconnected", { heardAt, isBusy: polls.isBusy(answer) });
      return false;
    }
    fetchBackOff.reset();
    if (answer.headers.has("X-Confined")) {
      tell("refused", { words: text });
      return false;
    }
    document.getElementById("refused")?.toggleAttribute("hidden", true);
    if (answer.status === 304) {
      showLoginEnded(false);
      heard();
      return true;
    }
    const fresh = new DOMParser().parseFromString(text, "text/html");
    const now = fresh.getElementById("stream")?.dataset;
    const hasLoginEnded = isTeam && answer.ok && !fresh.querySelector("form.account");
    showLoginEnded(hasLoginEnded);
    // The login has ended, or the contest is hidden: the page keeps what it shows and what was typed.
    const isRefused = hasLoginEnded || !answer.ok || now?.kind !== page.kind;
    const isGone = answer.status === 404;
    // But a scoreboard must not look current.
    if (isRefused && isBoard && !hasLoginEnded && !isGone) tell("disconnected", { heardAt });
    else heard();
    document.getElementById("gone")?.toggleAttribute("hidden", !isGone);
    if (isRefused) return false;
    // The stream has overtaken this answer.
    if (shown.own !== ownBefore && shown.own !== now.own) return false;
    if (now.path && now.path !== location.pathname) history.replaceState(null, "", now.path + location.search);
    tell("fetched", fresh);
    if (now.stage !== page.stage) tell("stage");
    const isWhole = updateFrom(fresh);
    etag = isWhole ? (answer.headers.get("ETag") ?? "") : "";
    if (isWhole) Object.assign(shown, { setup: now.setup, own: now.own, features: now.features });
    return isWhole;
  }

  // The clock goes too: nobody would tell this page of a new end.
  function showLoginEnded(hasEnded) {
    document.getElementById("login-ended")?.toggleAttribute("hidden", !hasEnded);
    document.getElementById(CLOCK)?.style.setProperty("visibility", hasEnded ? "hidden" : "");
  }

  function updateFrom(fresh) {
    // Updating takes nodes out of the fetched page, so each part is a copy: one part can lie within another.
    const pairs = fetchedParts().map((node) => [node.id, fresh.getElementById(node.id)]);
    let isWhole = true;
    for (const [id, part] of pairs) {
      const node = document.getElementById(id);
      if (node && part && !liveParts.update(node, document.importNode(part, true))) isWhole = false;
    }
    if (told) show(told.parts);
    else tell("changed");
    return isWhole;
  }

  async function poll() {
    if (!document.hidden || isTeam) {
      await refresh();
      if (!fetchBackOff.left) tell("own");
    }
    if (!told) within(fetchBackOff.left || pollPause(), poll);
  }

  function comeBack() {
    fetchBackOff.reset();
    // If the stream answers first, this poll is cancelled.
    if (!told) within(SECOND, poll);
    connect();
  }

  // The stream tells of a new submission by itself, unless it has broken unnoticed.
  document.addEventListener("assize:sent", ({ detail: { id } }) => {
    fetchBackOff.reset();
    if (!document.hidden) takePlace();
    const isListed = () => document.querySelector(`#sent [data-id="${id}"]`);
    if (told) after(SECOND, () => isListed() || refresh());
    else after(0, poll);
  });
  document.addEventListener("assize:changed-elsewhere", ({ detail }) => {
    if (detail !== contest || place.isGranted || document.hidden) return;
    isBehind = true;
    if (told && !source) within(SECOND * (1 + Math.random()), connect);
  });
  function followVisibility() {
    if (document.hidden) {
      place.leave();
      giveUpStream();
    } else {
      place.take();
      comeBack();
    }
  }
  document.addEventListener("visibilitychange", followVisibility);
  // The windows that were used last have the streams.
  for (const name of ["focus", "pointerdown"]) window.addEventListener(name, () => document.hidden || takePlace());
  window.addEventListener("online", () => after(Math.random() * spread, comeBack));
  window.addEventListener("offline", () => {
    lost();
    tell("disconnected", { heardAt });
  });
  window.addEventListener("pagehide", close);
  window.addEventListener("pageshow", ({ persisted }) => persisted && followVisibility());
  after(pollPause(), poll);
  if (!document.hidden) place.take();
  connect();
})();
