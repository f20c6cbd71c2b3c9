"use strict";
// What the windows of one browser settle among themselves. Over HTTP/1.1 they share six connections to the server, and each request
// that the server holds takes one. So only the newest few may be held, and the other connections stay free for what a person sends.
// Web Locks would be simpler, but plain HTTP has none.
const windows = (() => {
  const protocol = performance.getEntriesByType("navigation")[0]?.nextHopProtocol ?? "";
  // HTTP/2 has no such limit, but the server gives a team at most 20 streams.
  const PLACES = /^h[23]/.test(protocol) ? 16 : 3;
  const REPEAT_MS = 5000;
  // A window that has crashed says no goodbye.
  const FORGOTTEN_MS = 3 * REPEAT_MS;

  const ownId = Math.random();
  const ownPlaces = new Set();
  // For each other window: when it asked for its places, and when it last said so.
  const others = new Map();
  let channel = null;

  // The right to have one request held. `onChange` is called when another request takes it away, or gives it back.
  class Place {
    isGranted = false;

    constructor(onChange) {
      this.onChange = onChange;
    }

    // The newest request always has a place, so it need not wait for an answer.
    take() {
      // The fraction decides between windows that open in the same millisecond.
      this.takenAt = Date.now() + Math.random();
      this.isGranted = true;
      ownPlaces.add(this);
      announce();
    }

    leave() {
      this.isGranted = false;
      if (ownPlaces.delete(this)) announce();
    }
  }

  const ownTimes = () => [...ownPlaces].map((place) => place.takenAt);

  function announce() {
    channel?.postMessage({ id: ownId, times: ownTimes() });
    settle();
  }

  function settle() {
    const times = ownTimes();
    for (const [id, other] of others) {
      if (performance.now() - other.heardAt > FORGOTTEN_MS) others.delete(id);
      else times.push(...other.times);
    }
    for (const place of [...ownPlaces]) {
      const newer = times.filter((time) => time > place.takenAt);
      const isGranted = newer.length < PLACES;
      if (isGranted === place.isGranted) continue;
      place.isGranted = isGranted;
      place.onChange();
    }
  }

  function hear({ data: { id, times, name, detail } }) {
    if (name) {
      document.dispatchEvent(new CustomEvent(`assize:${name}`, { detail }));
      return;
    }
    others.set(id, { times, heardAt: performance.now() });
    settle();
  }

  function listen() {
    // Before Safari 15.4, each window decides alone.
    if (!window.BroadcastChannel) return;
    channel = new BroadcastChannel("assize-windows");
    channel.addEventListener("message", hear);
  }

  // A page in the back/forward cache cannot answer, so it must hold nothing.
  window.addEventListener("pagehide", () => {
    const places = [...ownPlaces];
    ownPlaces.clear();
    announce();
    channel?.close();
    channel = null;
    for (const place of places) {
      place.isGranted = false;
      place.onChange();
    }
  });
  window.addEventListener("pageshow", ({ persisted }) => persisted && listen());
  setInterval(() => ownPlaces.size && announce(), REPEAT_MS);
  listen();

  // Fire the event `assize:NAME` in the other windows.
  const tell = (name, detail) => channel?.postMessage({ name, detail });

  return { Place, tell };
})();
