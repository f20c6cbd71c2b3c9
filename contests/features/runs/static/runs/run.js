"use strict";
// Runs the program of the submit form without leaving the page, and leads from an error's line number to that line.
(() => {
  const panel = document.querySelector("[data-run]");
  const form = panel.closest("form");
  const result = panel.querySelector("#run-result");
  const buttons = form.querySelectorAll("button[name=run]");
  const LONGEST_ANSWER_MS = 60000;
  // Our server holds a request until the run ends. Another one answers at once, and must not be asked without a pause.
  const SHORTEST_ROUND_MS = 500;
  const UNHELD_ROUND_MS = 2000;
  let isRunning = false;

  function say(text, className) {
    const line = document.createElement("p");
    line.className = className;
    line.dataset.summary = "";
    line.textContent = text;
    result.replaceChildren(line);
    announce();
  }

  function announce() {
    panel.querySelector("[data-run-status]").textContent = result.querySelector("[data-summary]")?.textContent ?? "";
  }

  // The buttons are not disabled, because a disabled button loses the keyboard's focus.
  function setRunning(value) {
    isRunning = value;
    for (const button of buttons) button.setAttribute("aria-disabled", String(value));
  }

  function trouble(answer) {
    // A page that came without an error is the login's.
    if (answer.ok || answer.status === 403) return panel.dataset.noLogin;
    if (answer.status === 400 || answer.status === 413) return panel.dataset.tooLarge;
    return polls.isBusy(answer) ? panel.dataset.busy : panel.dataset.failed;
  }

  // Shows the server's answer. Returns the address to ask next, or nothing when the run is over.
  async function ask(address, { signal = polls.timeLimit(LONGEST_ANSWER_MS), ...options } = {}) {
    const headers = { "X-Requested-With": "fetch" };
    const answer = await fetch(address, { ...options, headers, signal });
    const text = await answer.text();
    // A run's answer is never a whole page.
    const isResult = text.includes("data-summary") && !/<html/i.test(text);
    if (!isResult) {
      say(answer.headers.has("X-Confined") ? text : trouble(answer), "error");
      return undefined;
    }
    result.innerHTML = text;
    announce();
    return result.querySelector("[data-again]")?.dataset.again;
  }

  // The server cannot tell which field is too large once the whole request is.
  function sizeRefusal(body) {
    const bytesOf = (...names) => new Blob(names.flatMap((name) => body.getAll(name))).size;
    if (bytesOf("code", "file") > Number(panel.dataset.programBytes)) return panel.dataset.programRefusal;
    if (bytesOf("input") > Number(panel.dataset.inputBytes)) return panel.dataset.inputRefusal;
    return "";
  }

  // Let the server hold the request until the run ends. If a newer request takes the place (windows.js), end it and ask the same again.
  let holding = null;
  const place = new windows.Place(() => place.isGranted || holding?.abort());
  async function askHeld(address) {
    holding = new AbortController();
    const tooLate = setTimeout(() => holding.abort(), LONGEST_ANSWER_MS);
    try {
      return await ask(address, { signal: holding.signal });
    } catch (error) {
      if (place.isGranted) throw error;
      return address;
    } finally {
      clearTimeout(tooLate);
    }
  }

  async function waitForEnd(address) {
    place.take();
    let next = address;
    while (next) {
      const round = place.isGranted ? SHORTEST_ROUND_MS : UNHELD_ROUND_MS;
      const pause = new Promise((resume) => setTimeout(resume, round));
      // Only an address with its query is held.
      next = place.isGranted ? await askHeld(next) : await ask(next.split("?")[0]);
      if (next) await pause;
    }
  }

  async function run(button) {
    const body = new FormData(form);
    body.set("run", button.value);
    if (button.value !== "input") body.delete("input");
    const refusal = sizeRefusal(body);
    if (refusal) {
      say(refusal, "error");
      reveal();
      return;
    }
    const isFromFile = form.elements.file.files.length > 0;
    setRunning(true);
    say(panel.dataset.running, "summary");
    try {
      const next = await ask(button.formAction, { method: "POST", body });
      if (next) await waitForEnd(next);
    } catch {
      say(panel.dataset.noConnection, "error");
    }
    place.leave();
    setRunning(false);
    if (isFromFile) unlinkLines();
    reveal();
  }

  // The editor does not show a chosen file, so its lines are other ones.
  function unlinkLines() {
    for (const link of result.querySelectorAll("[data-line]")) link.replaceWith(link.textContent);
  }

  function reveal() {
    for (const mark of result.querySelectorAll("mark")) {
      const box = mark.closest("pre");
      box.scrollTo(mark.offsetLeft + mark.offsetWidth - box.clientWidth * 0.9, mark.offsetTop - box.clientHeight / 2);
    }
    // Somebody who went on typing must not lose sight of the cursor.
    const isTyping = form.querySelector("[data-code]").contains(document.activeElement);
    if (!isTyping) result.scrollIntoView({ block: "nearest" });
  }

  form.addEventListener("click", (event) => {
    const button = event.target.closest("button[name=run]");
    const link = event.target.closest("#run-result [data-line]");
    if (button || link) event.preventDefault();
    if (button && !isRunning) run(button);
    if (link) codeEditor.goToLine(form.elements.code, Number(link.dataset.line));
  });

  // The verdict is the result that matters now, and the run's would push it out of view.
  document.addEventListener("assize:sent", () => isRunning || result.replaceChildren());

  // In the editor these keys submit. In the input they must not: a try could be lost by mistake.
  panel.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
    event.stopPropagation();
    event.preventDefault();
    if (event.target === form.elements.input) panel.querySelector("button[value=input]").click();
  });
})();
