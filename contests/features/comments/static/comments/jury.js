"use strict";
// A click on a line of a program moves the form for a comment below that line. Without this file, the line's number links to the form.
(() => {
  function openAt(line) {
    const following = line.nextElementSibling;
    if (following?.matches(".az-thread")) return following.querySelector("textarea").focus();
    const panel = line.closest(".az-panel");
    const form = panel.querySelector(".az-new-comment");
    panel.querySelector("[data-moved]")?.remove();
    const row = document.createElement("li");
    row.className = "az-thread";
    row.dataset.moved = "";
    row.append(form);
    line.after(row);
    form.querySelector("[name=line]").value = line.dataset.line;
    form.querySelector("textarea").focus();
  }

  document.addEventListener("click", (event) => {
    const line = event.target.closest("[data-pick-line] li[data-line]");
    // A reader who drags over the program wants to copy it.
    if (!line || !getSelection().isCollapsed) return;
    event.preventDefault();
    openAt(line);
  });

  document.addEventListener("submit", (event) => {
    const question = event.target.dataset.removal;
    if (question && !confirm(question)) event.preventDefault();
  });

  document.addEventListener("keydown", (event) => {
    const form = event.target.closest?.(".az-comment-form");
    if (!form) return;
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) form.requestSubmit();
    const row = form.closest("[data-moved]");
    if (event.key !== "Escape" || !row) return;
    const program = row.closest("[data-pick-line]");
    program.after(row.firstElementChild);
    row.remove();
    program.focus({ preventScroll: true });
  });
})();
