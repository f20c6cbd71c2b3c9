// Plays the steps that the server computed. The screen depends only on the step's number, so going back needs no undoing.
(() => {
  const find = (selector, within = document) => within.querySelector(selector);
  const { teams, steps } = JSON.parse(find("#script").textContent);
  const { digest } = document.body.dataset;
  const [TITLE, FROZEN, END] = [-2, -1, steps.length];
  const ROWS_BELOW = 2;
  const rows = new Map();
  let current = TITLE;

  function standingsAfter(number) {
    const order = teams.map((team, id) => ({ ...team, id }));
    for (const step of steps.slice(0, Math.max(0, number + 1))) {
      const team = order[step.from];
      if (step.results) Object.assign(team, step.results, { cells: { ...team.cells, ...step.results.cells } });
      if (step.award) team.medal = step.award.medal;
      if ("place" in step) team.place = step.place;
      if (step.to !== step.from) order.splice(step.to, 0, ...order.splice(step.from, 1));
    }
    const ranked = order.filter((team) => !team.isGuest);
    ranked.forEach((team, index) => {
      const above = ranked[index - 1];
      team.rank = team.place ?? (String(above?.merit) === String(team.merit) ? above.rank : index + 1);
    });
    return order;
  }

  function fill(element, team, fields) {
    for (const field of fields) find(`.${field}`, element).textContent = team[field] ?? "–";
    const logo = find("img", element);
    logo.hidden = !team.logo;
    if (team.logo && logo.getAttribute("src") !== team.logo) logo.src = team.logo;
  }

  function drawRow(row, team) {
    const [step, next] = [steps[current], steps[current + 1]].map((one) => (one?.team === team.id ? one : null));
    fill(row, team, ["rank", "name", "affiliation", "total", "time"]);
    find(".guest", row).hidden = !team.isGuest;
    row.className = `row ${team.medal ?? ""}`;
    row.classList.toggle("current", Boolean(step));
    row.classList.toggle("placed", "place" in team);
    [...find(".cells", row).children].forEach((cell, column) => {
      [cell.className, find("b", cell).textContent, find("small", cell).textContent] = team.cells[column] ?? ["empty", "", ""];
      cell.classList.toggle("opened", Boolean(step?.results?.cells[column]));
      cell.classList.toggle("next", Boolean(next?.results?.cells[column]));
    });
  }

  // Only the rows on and near the screen exist. A team that leaps far moves just past the edge.
  function drawBoard(order) {
    const list = find("#rows");
    const fitting = Number(getComputedStyle(list).getPropertyValue("--rows"));
    const top = Math.max(0, Math.min(order.length, (steps[current]?.from ?? 0) + 1 + ROWS_BELOW) - fitting);
    order.forEach((team, position) => {
      const slot = Math.max(-2, Math.min(fitting + 1, position - top));
      if (slot === position - top || team.id === steps[current]?.team) {
        if (!rows.has(team.id)) rows.set(team.id, list.appendChild(find("#row").content.firstElementChild.cloneNode(true)));
        drawRow(rows.get(team.id), team);
        rows.get(team.id).style.setProperty("--slot", slot);
      } else {
        rows.get(team.id)?.remove();
        rows.delete(team.id);
      }
    });
  }

  function drawAward(team, award) {
    const slide = find("#award");
    slide.className = `slide ${award.medal}`;
    slide.classList.toggle("long", team.name.length > 40);
    fill(slide, { ...team, ...award }, ["rank", "name", "affiliation", "result"]);
    find(".citations", slide).replaceChildren(find(`#awards-${award.id}`).content.cloneNode(true));
  }

  function show(number) {
    const previous = current;
    current = Math.max(TITLE, Math.min(END, number));
    const [step, order] = [steps[current], standingsAfter(current)];
    const team = order[step?.to];
    const moves = step?.to !== step?.from;
    find("#title").hidden = current !== TITLE;
    find("#award").hidden = !step?.award;
    find("#board").hidden = current === TITLE || Boolean(step?.award);
    find("#board").classList.toggle("moving", moves && current === previous + 1);
    find("#status").textContent = moves && team.rank ? `${step.to < step.from ? "▲" : "▼"} ${team.rank}. ${team.name}` : "";
    document.body.classList.toggle("finished", current === END);
    drawBoard(order);
    if (step?.award) drawAward(team, step.award);
    if (previous === TITLE && current !== TITLE) checkResults();
    find("#resume").hidden = true;
    if (!history.state) history.replaceState({ isStarted: true }, "");
    localStorage.setItem(location.pathname, JSON.stringify({ digest, current, unplaced: step?.unplaced ?? 0 }));
  }

  // The title may have been on the wall for an hour. Without a connection the ceremony goes on.
  async function checkResults() {
    const answer = await fetch(location.pathname, { method: "HEAD" }).catch(() => null);
    find("#changed").hidden = (answer?.headers.get("Results-Digest") ?? digest) === digest;
  }

  function firstStepWith(unplaced) {
    const found = steps.findIndex((step) => step.unplaced <= unplaced);
    return found < 0 ? END : found;
  }

  function goToPlace(place) {
    show(firstStepWith(steps.find((step) => step.place && step.place <= place).unplaced));
  }

  // Stops before the team's last result, so that the hall still sees it arrive.
  function skipToAward() {
    const award = steps.findIndex((step, number) => step.award && number > current);
    if (award >= 0) show(Math.max(current + 1, award - (steps[award - 1].results ? 2 : 1)));
  }

  function resume(saved) {
    if (saved.digest === digest || saved.current <= FROZEN) return show(saved.current);
    show(firstStepWith(saved.unplaced));
    find("#status").textContent = "The results have changed. These are the new ones.";
  }

  // A reload goes on at once. A new visit starts at the title, or it would show the winner after a rehearsal.
  function start() {
    const saved = JSON.parse(localStorage.getItem(location.pathname));
    if (!saved || saved.current === TITLE) return;
    find("#resume").hidden = false;
    find("#resume").addEventListener("click", () => resume(saved));
    if (history.state?.isStarted && performance.getEntriesByType("navigation")[0]?.type !== "navigate") resume(saved);
  }

  async function reveal(event) {
    event.preventDefault();
    const form = event.target;
    try {
      const answer = await fetch(form.action, { method: "POST", body: new FormData(form) });
      (answer.ok ? find("#status") : find(".warning", form)).textContent = (await answer.json()).message;
      if (!answer.ok) return;
      find("#reveal").close();
      find("#ask-reveal").remove();
    } catch {
      find(".warning", form).textContent = "The server did not confirm it. Check the connection, reload the page and try again.";
    }
  }

  function askPlace() {
    find("#jump form").reset();
    find("#jump").showModal();
  }

  const next = () => show(current + 1);
  const back = () => show(current - 1);
  const fullscreen = () => (document.fullscreenElement ? document.exitFullscreen() : document.documentElement.requestFullscreen?.());
  const KEYS = new Map([
    ...[" ", "enter", "arrowright", "arrowdown", "pagedown"].map((key) => [key, next]),
    ...["backspace", "arrowleft", "arrowup", "pageup"].map((key) => [key, back]),
    ["home", () => show(TITLE)],
    ["a", skipToAward],
    ["f", fullscreen],
    ["g", askPlace],
  ]);
  const BUTTONS = { next, back, fullscreen, "ask-place": askPlace, "ask-reveal": () => find("#reveal").showModal() };

  document.addEventListener("keydown", (event) => {
    const action = KEYS.get(event.key.toLowerCase());
    const pressesButton = [" ", "Enter"].includes(event.key) && event.target.closest("footer, #resume");
    if (!action || pressesButton || event.ctrlKey || event.metaKey || event.altKey || find("dialog[open]")) return;
    event.preventDefault();
    // A key that is held too long must not give the next result away.
    if (!event.repeat) action();
  });
  find("main").addEventListener("click", (event) => {
    if (!event.target.closest("button")) (event.clientX < innerWidth / 5 ? back : next)();
  });
  // A clicked button takes no focus, so Space still means Next.
  find("footer").addEventListener("mousedown", (event) => event.preventDefault());
  for (const [id, action] of Object.entries(BUTTONS)) find(`#${id}`)?.addEventListener("click", action);
  for (const dialog of document.querySelectorAll("dialog")) find(".cancel", dialog).addEventListener("click", () => dialog.close());
  find("#jump form").addEventListener("submit", (event) => goToPlace(event.target.place.valueAsNumber));
  find("#reveal form").addEventListener("submit", reveal);
  addEventListener("resize", () => drawBoard(standingsAfter(current)));
  document.body.classList.toggle(
    "has-logos",
    teams.some((team) => team.logo),
  );
  document.querySelectorAll(".rising svg").forEach((balloon, index) => {
    balloon.style.setProperty("--phase", (index * 0.618) % 1);
  });
  start();
})();
