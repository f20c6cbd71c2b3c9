"use strict";
// Bring parts of the page up to date. Only the nodes that differ are touched, so that the focus and a selection stay.
const liveParts = (() => {
  const HALL_COLUMN = 30; // as in contests/site/board_pages.py

  function parse(html) {
    const template = document.createElement("template");
    template.innerHTML = html;
    return template.content.firstElementChild;
  }

  // A clock counts from the moment when its node arrived, so a new time needs a new node.
  const isSameThing = (node, fresh) =>
    node.nodeName === fresh.nodeName &&
    node.nodeType === Node.ELEMENT_NODE &&
    node.id === fresh.id &&
    node.dataset.id === fresh.dataset.id &&
    !("left" in fresh.dataset);

  function morph(node, fresh) {
    if (node.isEqualNode(fresh) && !fresh.querySelector?.("[data-left]")) return;
    if (!isSameThing(node, fresh)) return node.replaceWith(fresh);
    if ("kept" in fresh.dataset) return;
    if (node.matches("details")) fresh.open = node.open;
    for (const name of node.getAttributeNames()) if (!fresh.hasAttribute(name)) node.removeAttribute(name);
    for (const { name, value } of fresh.attributes) if (node.getAttribute(name) !== value) node.setAttribute(name, value);
    morphChildren(node, [...node.childNodes], [...fresh.childNodes]);
  }

  function morphChildren(parent, nodes, fresh) {
    // Mostly something was added or removed in one place.
    while (nodes.length !== fresh.length && nodes.length && fresh.length && nodes[0].isEqualNode(fresh[0])) {
      nodes.shift();
      fresh.shift();
    }
    // What remains is paired from the end, because lists grow at the top.
    const first = nodes[0] ?? null;
    for (const added of fresh.splice(0, Math.max(0, fresh.length - nodes.length))) parent.insertBefore(added, first);
    for (const gone of nodes.splice(0, nodes.length - fresh.length)) gone.remove();
    nodes.forEach((node, place) => morph(node, fresh[place]));
  }

  // Return false if the part was left alone, because the reader is writing in it.
  function update(node, fresh) {
    if ([...node.querySelectorAll("textarea")].some((field) => field.value !== field.defaultValue)) return false;
    // A stream renders a form once for many teams (contests/site/live/part_renderer.py).
    const token = document.querySelector("[name=csrfmiddlewaretoken]:not([value=of-the-page])")?.value;
    for (const field of fresh.querySelectorAll("[name=csrfmiddlewaretoken][value=of-the-page]")) field.value = token;
    document.dispatchEvent(new CustomEvent("assize:arriving", { detail: fresh }));
    const search = node.querySelector("input[type=search]");
    const hadFocus = search === document.activeElement;
    morph(node, fresh);
    if (search && !search.isConnected) document.getElementById(search.id)?.replaceWith(search);
    if (hadFocus) search.focus({ preventScroll: true });
    return true;
  }

  // What each row of the scoreboard was last drawn from.
  const drawn = new WeakMap();
  const keyOf = (results) => results.match(/data-row="(\w+)"/)[1];

  // `own` is the reader's row as only that team sees it. It is on every page of the scoreboard.
  function withOwn(rows, own) {
    const shared = rows.find((row) => row.key === own.key);
    if (shared) Object.assign(shared, { results: own.results, isOwn: true });
    else if (own.place !== null) rows.splice(own.place, 0, { ...own, isOwn: true });
  }

  function drawRow(node, row) {
    const had = drawn.get(node);
    if (had?.results !== row.results) morph(node, parse(`<tr role="row"${row.isOwn ? ' class="own"' : ""}>${row.rank}${row.results}</tr>`));
    else if (had.rank !== row.rank) morph(node.firstElementChild, parse(row.rank));
    drawn.set(node, row);
  }

  function drawBody(body, rows, nodes) {
    const wanted = rows.map((row) => nodes.get(row.key) ?? document.createElement("tr"));
    rows.forEach((row, place) => drawRow(wanted[place], row));
    for (const node of [...body.children]) if (!wanted.includes(node)) node.remove();
    wanted.forEach((node, place) => {
      if (body.children[place] !== node) body.insertBefore(node, body.children[place] ?? null);
    });
  }

  function drawBoard({ head, ranks, results }, own) {
    const tables = [...document.querySelectorAll("#standings .board")];
    const rows = results.map((html, place) => ({ key: keyOf(html), rank: ranks[place], results: html }));
    if (own) withOwn(rows, own);
    const nodes = new Map([...document.querySelectorAll("#standings [data-row]")].map((cell) => [cell.dataset.row, cell.parentElement]));
    const most = document.documentElement.matches(".hall") ? HALL_COLUMN : rows.length;
    tables.forEach((table, column) => {
      if (table.tHead.firstElementChild) morph(table.tHead.firstElementChild, parse(head));
      else table.tHead.append(parse(head));
      if (rows.length) drawBody(table.tBodies[0], rows.slice(column * most, (column + 1) * most), nodes);
    });
  }

  // The rows may have been changed by something else than `drawBoard`.
  function forgetRows() {
    for (const row of document.querySelectorAll("#standings tr")) drawn.delete(row);
  }

  return { parse, update, drawBoard, forgetRows };
})();
