"use strict";
// The form in which a problem is written: its draft, its preview, its rows of tests and its uploads.
(() => {
  const PAUSE_MS = 700;
  const RETRY_MS = 5000;
  // A longer paste becomes a file, and the whole form must stay below the 2.5 MB that the server takes.
  const MAX_PASTED_CHARACTERS = 20_000;
  const MAX_FORM_BYTES = 2_400_000;
  const TOO_LARGE = "The typed texts are too large together. Remove the largest tests, and add them as files.";

  const form = document.querySelector("[data-write]");
  const text = form.elements.namedItem("text");
  const rows = form.querySelector("[data-rows]");
  const part = (name) => form.querySelector(`[data-${name}]`);

  // Requests

  class Refusal extends Error {}
  class LoggedOut extends Refusal {}

  function fieldsWith(name, values) {
    const fields = new FormData();
    for (const known of ["csrfmiddlewaretoken", "problem", "form"]) fields.set(known, form.elements.namedItem(known)?.value ?? "");
    for (const value of values) fields.append(name, value);
    return fields;
  }

  async function post(address, body) {
    const response = await fetch(address, { method: "POST", body });
    if (response.redirected || response.status === 403) throw new LoggedOut("You are logged out. Log in again in another tab.");
    if (response.status === 422) throw new Refusal((await response.json()).refusal);
    if ([400, 413].includes(response.status)) throw new Refusal("These are too many files, or too large ones.");
    if (!response.ok) throw new Error(response.statusText);
    return response.json();
  }

  const reasonOf = (error) => (error instanceof Refusal ? error.message : "The server did not answer.");

  // Runs `work` after a pause in typing, and never twice at once.
  function afterPauses(work) {
    let timer;
    let running = Promise.resolve();
    let isQueued = false;

    function now() {
      clearTimeout(timer);
      if (isQueued) return;
      isQueued = true;
      running = running.then(() => {
        isQueued = false;
        return work();
      });
    }

    function later(delay = PAUSE_MS) {
      clearTimeout(timer);
      timer = setTimeout(now, delay);
    }

    return { now, later, finished: () => running };
  }

  // The draft

  let changes = 0;
  let keptChanges = 0;
  let isSending = false;
  let isLoggedOut = false;

  function isTooLarge() {
    return new Blob([...new FormData(form).values()]).size > MAX_FORM_BYTES;
  }

  // A login in another tab gives the browser a new token.
  function renewToken() {
    // The site's own HTTPS has a cookie of another name: config/operations/server/https_cookies.py.
    const ofHttps = location.protocol === "https:" && document.cookie.match(/(?:^|; )__Secure-csrftoken=(\w+)/);
    const token = ofHttps || document.cookie.match(/(?:^|; )csrftoken=(\w+)/);
    if (token) form.elements.namedItem("csrfmiddlewaretoken").value = token[1];
  }

  // A reload then shows this tab's draft, and not that of another one.
  function nameDraftInAddress() {
    const address = new URL(location.href);
    address.searchParams.set("draft", form.elements.namedItem("form").value);
    history.replaceState(null, "", address);
  }

  const draft = afterPauses(async () => {
    if (isSending || keptChanges === changes) return;
    const sentChanges = changes;
    try {
      if (isTooLarge()) throw new Refusal(TOO_LARGE);
      await post(form.dataset.draftAddress, new FormData(form));
      keptChanges = sentChanges;
      isLoggedOut = false;
      nameDraftInAddress();
      if (keptChanges === changes) part("draft-status").textContent = "Draft kept.";
    } catch (error) {
      isLoggedOut = error instanceof LoggedOut;
      part("draft-status").textContent = `The draft is not kept. ${reasonOf(error)}`;
      renewToken();
      draft.later(RETRY_MS);
    }
  });

  function noteChange() {
    changes += 1;
    part("draft-status").textContent = "";
    draft.later();
  }

  form.addEventListener("input", (event) => {
    if (!event.target.matches("[type=file]")) noteChange();
  });

  // A tab that closes can still send a request of up to 64 KB. With a larger form the browser asks first.
  function keepOnLeaving() {
    if (isSending || keptChanges === changes) return true;
    return navigator.sendBeacon(form.dataset.draftAddress, new FormData(form));
  }

  addEventListener("beforeunload", (event) => {
    if (!keepOnLeaving()) event.preventDefault();
  });
  document.addEventListener("visibilitychange", () => {
    if (document.hidden && !keepOnLeaving()) draft.now();
    // Another tab may have taken this draft over meanwhile.
    if (!document.hidden && changes) noteChange();
  });

  // Saving waits for uploads, and for a draft that is on its way: that one would come back after the problem is saved.
  const uploads = new Set();
  let isReady = false;
  document.addEventListener("submit", async (event) => {
    if (isReady) return;
    const { target, submitter } = event;
    if (target !== form && submitter?.name !== "discard") return;
    event.preventDefault();
    if (isSending) return;
    if (submitter?.name !== "discard" && isTooLarge()) {
      part("draft-status").textContent = TOO_LARGE;
      return;
    }
    // The page stays, so that it can be saved after a new login.
    if (isLoggedOut) return draft.now();
    isSending = true;
    part("draft-status").textContent = "Saving…";
    await Promise.allSettled([...uploads, draft.finished()]);
    // A form ignores a request to submit while its own event is under way.
    await new Promise((resolve) => setTimeout(resolve));
    isReady = true;
    target.requestSubmit(submitter);
  });
  addEventListener("pageshow", () => {
    isSending = false;
    isReady = false;
  });

  // Enter in a field of one line would publish a half-written problem.
  form.addEventListener("keydown", (event) => {
    if (event.key === "Enter" && event.target.matches("input:not([type=file])")) event.preventDefault();
  });

  // The preview

  const preview = afterPauses(async () => {
    try {
      const page = text.value.trim() ? await post(form.dataset.previewAddress, fieldsWith("text", [text.value])) : { html: "", notes: [] };
      // The converter has cleaned it, as it does for teams.
      part("preview-page").innerHTML = page.html;
      part("preview-notes").textContent = page.notes.join("\n");
    } catch (error) {
      part("preview-notes").textContent = `The preview is not up to date. ${reasonOf(error)}`;
    }
  });
  if (text) {
    text.addEventListener("input", () => preview.later());
    preview.now();
  }

  // Uploads

  // `use` takes the server's answer, and may return notes or an element to show.
  async function upload(name, files, status, use, more = {}) {
    status.textContent = "Uploading…";
    const fields = fieldsWith(name, files);
    for (const [key, value] of Object.entries(more)) fields.set(key, value);
    const done = post(form.dataset.uploadAddress, fields).then(use);
    uploads.add(done);
    try {
      status.replaceChildren((await done) ?? "");
      noteChange();
    } catch (error) {
      status.textContent = `Nothing was added. ${reasonOf(error)}`;
    } finally {
      uploads.delete(done);
    }
  }

  function pictureCode(name) {
    if (form.dataset.kind === "md") return `![](${name})`;
    if (form.dataset.kind === "tex") return `\\includegraphics{${name}}`;
    return `<img src="${name}" alt="">`;
  }

  function addPicture(files) {
    upload("picture", files, part("picture-status"), ({ name }) => {
      // Before anybody has clicked into the text, its cursor is at the start.
      const place = text.selectionEnd || text.value.length;
      text.setRangeText(`\n\n${pictureCode(name)}\n\n`, place, place, "end");
      preview.now();
    });
  }

  text?.addEventListener("paste", (event) => {
    // Word processors add a picture of the copied text.
    const { files, types } = event.clipboardData;
    if (!files.length || types.includes("text/plain")) return;
    event.preventDefault();
    addPicture([files[0]]);
  });

  // The rows of tests

  const isFunction = () => form.elements.namedItem("written").value === "function";

  function labelRows() {
    for (const label of rows.querySelectorAll("[data-label]")) {
      label.textContent = isFunction() ? label.dataset.functionLabel : label.dataset.label;
    }
    for (const [index, row] of [...rows.children].entries()) {
      row.querySelector("[data-number]").textContent = `Test ${index + 1}`;
      row.setAttribute("aria-label", `Test ${index + 1}`);
    }
  }

  function isEmpty(row) {
    return [...row.querySelectorAll("[data-side] :is(textarea, input), [name$=-points]")].every((field) => !field.value);
  }

  function checkRoom(count) {
    const max = Number(form.dataset.maxTests);
    if (count > max) throw new Refusal(`The form takes ${max} tests. Drop a larger problem as a ZIP.`);
  }

  function addTest() {
    try {
      checkRoom(rows.children.length + 1);
    } catch (refusal) {
      part("tests-status").textContent = refusal.message;
      return;
    }
    const key = `t${crypto.getRandomValues(new Uint32Array(2)).join("")}`;
    const subtask = rows.lastElementChild?.querySelector("[name$=-subtask]").value ?? "";
    rows.insertAdjacentHTML("beforeend", part("empty-row").innerHTML.replaceAll("__key__", key));
    rows.lastElementChild.querySelector("[name$=-subtask]").value = subtask;
    rows.lastElementChild.querySelector("textarea").focus();
    labelRows();
  }

  function removeTest(row) {
    const next = row.nextElementSibling?.querySelector("[data-do=remove-test]") ?? form.querySelector("[data-do=add-test]");
    row.remove();
    next.focus();
    labelRows();
    noteChange();
  }

  function askForInput(files, choices) {
    const question = document.createElement("span");
    question.append("These files come in pairs, under names that Assize does not know. Which is the input?");
    for (const name of choices) {
      const button = Object.assign(document.createElement("button"), { type: "button", className: "az-button", textContent: name });
      button.addEventListener("click", () => addTests(files, name));
      question.append(" ", button);
    }
    return question;
  }

  function addTests(chosen, firstInput = "") {
    // The browser empties the field's own list when the field is reset.
    const files = [...chosen];
    const most = Number(form.dataset.maxFiles);
    if (files.length > most) {
      const advice = "Make a ZIP of them, or add them in parts.";
      part("tests-status").textContent = `Nothing was added. These are ${files.length} files, and ${most} can be sent at once. ${advice}`;
      return;
    }
    const addRows = (added) => {
      if (added.choices.length) return askForInput(files, added.choices);
      const empty = [...rows.children].filter(isEmpty);
      checkRoom(rows.children.length - empty.length + added.rows.length);
      for (const row of empty) row.remove();
      rows.insertAdjacentHTML("beforeend", added.rows.join(""));
      labelRows();
      return added.notes.join("\n");
    };
    upload("tests", files, part("tests-status"), addRows, { first_input: firstInput });
  }

  // An input or output is a typed text or a file. The other field is disabled, so that it is not sent.
  function showData(side, { text: typed = "", file = "", html = "" }) {
    const [area, reference, label] = side.querySelectorAll("textarea, input, [data-file]");
    area.value = typed;
    area.hidden = area.disabled = Boolean(file);
    reference.value = file;
    label.hidden = reference.disabled = !file;
    label.innerHTML = html;
  }

  function typeInstead(side) {
    showData(side, {});
    side.querySelector("textarea").focus();
    noteChange();
  }

  function useFile(side, file) {
    upload("data", [file], part("tests-status"), (data) => showData(side, data));
  }

  rows?.addEventListener("paste", (event) => {
    const area = event.target;
    const pasted = event.clipboardData.getData("text/plain");
    if (!area.matches("textarea") || pasted.length <= MAX_PASTED_CHARACTERS) return;
    event.preventDefault();
    const whole = [area.value.slice(0, area.selectionStart), pasted, area.value.slice(area.selectionEnd)];
    useFile(area.closest("[data-side]"), new File(whole, "Pasted text"));
  });

  // Return the textarea of a field for code, if this element is that field or its editor.
  function codeFieldAt(element) {
    const field = element.matches(".editor") ? element.previousElementSibling : element;
    return field.matches("[name=solution], [data-editor]") ? field : null;
  }

  // A browser would open a dropped file in place of the form.
  form.addEventListener("dragover", (event) => {
    if (event.dataTransfer.types.includes("Files")) event.preventDefault();
  });
  form.addEventListener("drop", async (event) => {
    const files = [...event.dataTransfer.files];
    if (!files.length) return;
    event.preventDefault();
    const code = codeFieldAt(event.target);
    const side = event.target.closest("[data-side]");
    if (event.target === text) addPicture([files[0]]);
    else if (code) codeEditor.setText(code, await files[0].text());
    else if (side && files.length === 1 && !/\.zip$/i.test(files[0].name)) useFile(side, files[0]);
    else if (rows) addTests(files);
  });

  function addChosenFiles(event) {
    const field = event.target;
    if (!field.dataset.upload) return;
    // Unfold listens to every file field, and fails on one that is not its own widget.
    event.stopPropagation();
    if (!field.files.length) return;
    const add = field.dataset.upload === "picture" ? addPicture : addTests;
    add([...field.files]);
    // The same file can be chosen again.
    field.value = "";
  }

  form.addEventListener("change", addChosenFiles, { capture: true });
  // On a slow line, files can be chosen before this script has arrived.
  for (const field of form.querySelectorAll("input[data-upload]")) {
    if (field.files.length) field.dispatchEvent(new Event("change"));
  }

  form.addEventListener("click", ({ target }) => {
    if (target.dataset.do === "add-test") addTest();
    if (target.dataset.do === "remove-test") removeTest(target.closest("[data-row]"));
    if (target.dataset.do === "type-instead") typeInstead(target.closest("[data-side]"));
  });

  // The model solution

  const solution = form.elements.namedItem("solution");
  if (solution) {
    const language = form.elements.namedItem("solution_language");
    const followLanguage = () => codeEditor.setLanguage(solution, isFunction() ? "python3" : language.value);
    followLanguage();
    codeEditor.mount(solution);
    language.addEventListener("change", followLanguage);
    form.elements.namedItem("written").addEventListener("change", () => {
      followLanguage();
      labelRows();
    });
    // The solution must be in a language that has hidden code.
    form.addEventListener("input", ({ target }) => {
      const id = target.name?.match(/^(?:before|after)-(.+)/)?.[1];
      const hasHiddenCode = ["before", "after"].some((side) => form.elements.namedItem(`${side}-${language.value}`)?.value.trim());
      const isOffered = [...language.options].some((option) => option.value === id);
      if (!isOffered || hasHiddenCode || solution.value.trim()) return;
      language.value = id;
      followLanguage();
    });
    // What the earlier solution printed no longer holds.
    form.addEventListener("input", ({ target }) => {
      if (!target.matches("[name=solution], [name=written], [name^=before-], [name^=after-]")) return;
      for (const area of rows.querySelectorAll("textarea")) area.placeholder = "";
    });
    rows.addEventListener("input", ({ target }) => {
      if (target.closest("[data-side=input]")) target.closest("[data-row]").querySelector("[data-side=output] textarea").placeholder = "";
    });
    labelRows();
  }

  if ("checked" in form.dataset) form.querySelector(".errorlist")?.scrollIntoView({ block: "center" });
})();
