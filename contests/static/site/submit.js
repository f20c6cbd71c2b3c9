"use strict";
// The submit form: the file's name says problem and language, its button names the target, and what was typed survives a
// lost connection.
(() => {
  // Each page of each team has its own draft, and so has each old program that is edited.
  const DRAFT = "assize-draft-";
  const edited = new URLSearchParams(location.search).get("edit");
  const kept = (form) => DRAFT + form.dataset.draft + (edited ? `:${edited}` : "");
  // Most teams write in one language: the one used last is chosen on all their pages.
  const usual = (form) => `${kept(form).replace(/[^/]*$/, "")}*language`;
  const size = (bytes) =>
    bytes < 1000 ? `${bytes} B` : bytes < 1e6 ? `${(bytes / 1000).toFixed(1)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
  function named(form) {
    const files = [...form.elements.file.files];
    const [file] = files;
    const bytes = files.reduce((sum, one) => sum + one.size, 0);
    const told = form.querySelector("[data-file]");
    told.textContent = file ? `${files.map((one) => one.name).join(", ")}, ${size(bytes)}` : told.dataset.empty;
    const choose = form.querySelector("[data-another]");
    choose.dataset.first ??= choose.textContent;
    choose.textContent = file ? choose.dataset.another : choose.dataset.first;
    // The server would not even receive it, and the browser would only say that the connection was lost.
    form.elements.file.setCustomValidity(bytes > Number(form.dataset.most) ? told.dataset.large : "");
    form.elements.file.reportValidity();
    // One of both is sent, so only that one is shown.
    form.elements.code.hidden = Boolean(file);
    form.querySelector("[data-paste]").hidden = !file;
    target(form);
  }
  // Another file is guessed anew. What the team has chosen stays: a problem always, a language if it fits the file.
  function guess(form, name) {
    const { problem, language } = form.elements;
    const options = [...problem.options].filter((one) => one.value);
    const first = (text) => text.toLowerCase().match(/\p{L}+/u)?.[0] ?? "";
    const titled = options.filter((one) => first(name).length > 2 && first(one.text.slice(one.value.length)) === first(name));
    const letter = options.find((one) => new RegExp(`^${one.value}(?![a-z])`, "i").test(name)) ?? (titled.length === 1 && titled[0]);
    if (letter && (!problem.value || problem.value === problem.dataset.guess)) problem.value = problem.dataset.guess = letter.value;
    offerLanguages(form);
    const fitting = JSON.parse(language.dataset.endings)[name.slice(name.lastIndexOf(".")).toLowerCase()];
    if (!fitting?.includes(language.value)) language.value = [...language.options].find((one) => fitting?.includes(one.value))?.value ?? "";
  }
  // The list is written anew because Safari shows hidden options.
  function offerLanguages(form) {
    const { problem, language } = form.elements;
    if (!language.dataset.taken) return;
    const { titles, byProblem } = JSON.parse(language.dataset.taken);
    const ids = byProblem[problem.value] ?? Object.keys(titles);
    const chosen = ids.includes(language.value) ? language.value : "";
    language.replaceChildren(language.options[0], ...ids.map((id) => new Option(titles[id], id)));
    language.value = chosen;
  }
  function taken(form) {
    const names = [...form.elements.file.files].map((file) => file.name);
    const endings = Object.keys(JSON.parse(form.elements.language.dataset.endings));
    const sources = names.filter((name) => endings.some((ending) => name.toLowerCase().endsWith(ending)));
    for (const name of sources.length ? sources : names) guess(form, name);
    named(form);
  }
  function target(form) {
    offerLanguages(form);
    const button = form.querySelector("button.main");
    button.dataset.plain ??= button.textContent;
    button.textContent = form.elements.problem.value ? `${button.dataset.to} ${form.elements.problem.value}` : button.dataset.plain;
  }
  function prepare(form) {
    if (form.dataset.ready) return;
    form.dataset.ready = "1";
    const told = form.querySelector("[data-file]");
    // Nothing can be dropped on a phone.
    if (matchMedia("(hover: none)").matches) told.textContent = told.dataset.empty = told.dataset.touch;
    if (new URLSearchParams(location.search).has("sent")) {
      localStorage.removeItem(sessionStorage.getItem("assize-sent"));
      history.replaceState(null, "", location.pathname);
      document.querySelector("#sent .said")?.scrollIntoView({ block: "nearest" });
    }
    const { code } = form.elements;
    const draft = localStorage.getItem(kept(form)) ?? "";
    // The server gives an old program as it was sent.
    code.value = (edited && draft) || code.value || draft;
    form.elements.language.value ||= localStorage.getItem(usual(form)) ?? "";
    form.addEventListener("input", () => localStorage.setItem(kept(form), form.elements.code.value));
    form.addEventListener("change", ({ target: field }) => {
      (field.type === "file" ? taken : target)(form);
      localStorage.setItem(usual(form), form.elements.language.value);
    });
    form.addEventListener("keydown", (event) => event.key === "Enter" && (event.ctrlKey || event.metaKey) && form.requestSubmit());
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      if (!form.dataset.sent) send(form);
    });
    form.querySelector("[data-paste]").addEventListener("click", () => {
      form.elements.file.value = "";
      named(form);
      form.elements.code.focus();
    });
    target(form);
  }
  // A browser that cannot reach the server would leave the page, and lose the chosen file. Sending twice is harmless: the form has
  // a key. What is neither taken nor refused is for the browser to show.
  async function send(form, isRenewed = false) {
    const body = new FormData(form);
    const button = form.querySelector("button.main");
    form.dataset.sent = "1";
    button.textContent = button.dataset.sending;
    button.disabled = true;
    const how = { method: "POST", body, redirect: "manual", signal: AbortSignal.timeout(60000) };
    const answer = await fetch(form.action, how).catch(() => null);
    if (answer?.type === "opaqueredirect") {
      sessionStorage.setItem("assize-sent", body.get("file").name ? "" : kept(form));
      const { page, problem } = form.elements;
      const isHere = page.value && page.value === problem.value;
      location.assign(form.action.replace(/\/submit$/, isHere ? `/problems/${page.value}?sent` : "?sent"));
    } else if (answer?.status === 422) refused(form, await answer.text());
    else if (answer?.status === 403) !isRenewed && (await renewed(form)) ? send(form, true) : tell(form, "login");
    else if (answer) form.submit();
    else tell(form, "connection");
  }
  // After a new login, in another tab, the form of the same team goes on with a new token.
  async function renewed(form) {
    const page = await fetch(location.href)
      .then((answer) => answer.text())
      .catch(() => "");
    const fresh = formIn(page);
    if (fresh?.dataset.draft !== form.dataset.draft) return false;
    form.elements.csrfmiddlewaretoken.value = fresh.elements.csrfmiddlewaretoken.value;
    return true;
  }
  function tell(form, missing) {
    again(form);
    for (const note of form.querySelectorAll("[data-missing]")) note.hidden = note.dataset.missing !== missing;
  }
  const formIn = (page) => new DOMParser().parseFromString(page, "text/html").querySelector("form[data-draft]");
  function refused(form, page) {
    const fresh = formIn(page);
    fresh.dataset.draft = form.dataset.draft;
    fresh.elements.file.files = form.elements.file.files;
    // The server gives a file back as text, for browsers without scripts. Here the file is still chosen, and its text is no draft.
    if (form.elements.file.files.length) for (const name of ["code", "file_name"]) fresh.elements[name].value = form.elements[name].value;
    form.replaceWith(fresh);
    document.dispatchEvent(new Event("assize:changed"));
    prepare(fresh);
    again(fresh);
    fresh.querySelector("button.main").focus();
  }
  function again(form) {
    delete form.dataset.sent;
    form.querySelector("button.main").disabled = false;
    form.elements.file.files.length ? named(form) : target(form);
  }
  // Whoever uses this computer next must not find them.
  document.addEventListener("submit", (event) => {
    const form = event.target;
    if (!form.matches("[data-leaves]")) return;
    const drafts = Object.keys(localStorage).filter((key) => key.startsWith(DRAFT));
    const isLost = drafts.some((key) => !key.endsWith("*language") && localStorage.getItem(key).trim());
    if (isLost && !confirm(form.dataset.leaves)) event.preventDefault();
    else drafts.forEach((key) => localStorage.removeItem(key));
  });
  // Whoever comes back finds the fields filled in again.
  window.addEventListener("pageshow", () => document.querySelectorAll("form[data-draft]").forEach(again));
  for (const name of ["dragover", "drop", "dragleave"]) {
    document.addEventListener(name, (event) => {
      const form = document.querySelector("form[data-draft]");
      if (!form) return;
      event.preventDefault();
      document.body.classList.toggle("dropping", name === "dragover");
      if (name !== "drop" || !event.dataTransfer.files.length) return;
      form.elements.file.files = event.dataTransfer.files;
      taken(form);
    });
  }
  document.addEventListener("assize:connected", () => {
    for (const note of document.querySelectorAll("[data-missing=connection]:not([hidden])")) tell(note.closest("form"), "nothing");
  });
  document.querySelectorAll("form[data-draft]").forEach(prepare);
})();
