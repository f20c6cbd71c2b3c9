"use strict";
// The drop zone for problems, and the ticks of a reading that must be confirmed.
(() => {
  const megabytes = (bytes) => `${Math.ceil(bytes / 2 ** 20)} MB`;

  // Only XMLHttpRequest reports the progress of an upload.
  function send(form, files, label) {
    const request = new XMLHttpRequest();
    const body = new FormData(form);
    body.delete("package");
    for (const file of files) body.append("package", file);
    request.upload.addEventListener("progress", ({ loaded, total }) => {
      form.querySelector("progress").value = loaded / total;
      form.querySelector("[role=status]").textContent =
        loaded < total ? `Sending ${label}: ${megabytes(loaded)} of ${megabytes(total)}` : `Storing ${label}`;
    });
    request.open("POST", form.action);
    request.setRequestHeader("X-Requested-With", "XMLHttpRequest");
    request.send(body);
    return new Promise((resolve) => request.addEventListener("loadend", () => resolve(request)));
  }

  const sizeOf = (files) => files.reduce((sum, file) => sum + file.size, 0);
  const nameOf = (files) => (files.length === 1 ? files[0].name : `The group of ${files.length} loose files`);

  function uploadFailure(files, status) {
    if (status === 413) return `${nameOf(files)} has ${megabytes(sizeOf(files))}, more than the proxy in front of this server accepts.`;
    if (status === 200 || status === 403) return "You may have been logged out. Reload the page.";
    return `${nameOf(files)} did not arrive. If it is a folder, make a ZIP of it and drop that. Otherwise drop it again.`;
  }

  // Each ZIP goes up alone, so that it may be as long as a request may be. The other files go together: they may be one problem.
  function requestsFor(files) {
    const isZip = (file) => file.name.toLowerCase().endsWith(".zip");
    const requests = files.filter(isZip).map((file) => [file]);
    const loose = files.filter((file) => !isZip(file));
    return loose.length ? [...requests, loose] : requests;
  }

  function whyNotSent(form, requests) {
    const limit = Number(form.dataset.maxBytes);
    const large = requests.find((files) => sizeOf(files) > limit);
    if (large) return `${nameOf(large)} has ${megabytes(sizeOf(large))}, more than the limit of ${megabytes(limit)}.`;
    const maxFiles = Number(form.dataset.maxFiles);
    if (requests.some((files) => files.length > maxFiles)) return `These are more than ${maxFiles} loose files. Make a ZIP of them.`;
    return "";
  }

  async function upload(form, chosen) {
    const sorted = [...chosen].sort((one, other) => one.name.localeCompare(other.name, "en", { numeric: true }));
    const requests = requestsFor(sorted);
    const status = form.querySelector("[role=status]");
    const bar = form.querySelector("progress");
    const part = form.elements.namedItem("part");
    const refuse = (words) => {
      status.className = "az-refused";
      status.textContent = words;
    };
    status.className = "az-faint";
    form.elements.package.value = "";
    if (part) part.onchange = part.value ? null : () => upload(form, sorted);
    if (part && !part.value) {
      status.textContent = `${part.dataset.question} ${sorted.map((file) => file.name).join(", ")}.`;
      part.focus();
      return;
    }
    const obstacle = whyNotSent(form, requests);
    if (obstacle) {
      refuse(`Nothing was sent. ${obstacle}`);
      return;
    }
    for (const [place, files] of requests.entries()) {
      bar.hidden = false;
      const answer = await send(form, files, `${nameOf(files)} (${place + 1} of ${requests.length})`);
      if (answer.status !== 204) {
        bar.hidden = true;
        refuse(uploadFailure(files, answer.status));
        return;
      }
      if (files === requests.at(-1)) location.assign(answer.getResponseHeader("Location"));
    }
  }
  document.addEventListener(
    "change",
    (event) => {
      if (event.target.type !== "file" || !event.target.closest("[data-drop]")) return;
      // Unfold would look for a field of its own beside it.
      event.stopPropagation();
      upload(event.target.form, event.target.files);
    },
    true,
  );
  for (const name of ["dragover", "dragleave", "drop"]) {
    document.addEventListener(name, (event) => {
      const form = document.querySelector("[data-drop]");
      if (!form || !event.dataTransfer?.types.includes("Files")) return;
      event.preventDefault();
      form.classList.toggle("az-over", name === "dragover");
      if (name === "drop") upload(form, event.dataTransfer.files);
    });
  }

  // Answering a row ticks its reading.
  document.addEventListener("change", ({ target: select }) => {
    const position = select.closest("[data-rows-of]")?.dataset.rowsOf;
    if (position) select.form.querySelector(`[name=candidate][value="${position}"]:not(:checked)`)?.click();
  });

  // A request can have only 1,000 fields, and a row that is not sent keeps its answer.
  document.addEventListener("formdata", ({ target: form, formData }) => {
    for (const option of form.querySelectorAll("[data-rows-of] [selected]:checked")) formData.delete(option.parentNode.name);
  });

  // Ticking a reading unticks those that it excludes.
  document.addEventListener("change", ({ target: box }) => {
    if (!box.checked || !box.closest("[data-guesses]")) return;
    const rivals = box.dataset.excludes.split("//");
    for (const other of box.form.querySelectorAll("[data-key]")) {
      if (rivals.includes(other.dataset.key)) other.checked = false;
    }
  });
})();
