"use strict";
// The Copy buttons beside commands.
document.addEventListener("click", async ({ target: button }) => {
  if (!button.matches("[data-copy]")) return;
  const command = button.parentElement.querySelector("pre");
  getSelection().selectAllChildren(command);
  // Over plain HTTP there is no navigator.clipboard, and a browser can refuse it.
  const isCopied = await (navigator.clipboard?.writeText(command.textContent) ?? Promise.reject()).then(
    () => true,
    () => document.execCommand("copy"),
  );
  button.textContent = isCopied ? "Copied" : "Press Ctrl C";
  setTimeout(() => (button.textContent = "Copy"), 3000);
});
