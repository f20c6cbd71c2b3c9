"use strict";
// A code editor in the place of a textarea. The textarea stays the form's field: it always has the text, and fires `input`.
// CodeMirror is loaded when the first editor is shown. If that fails, the textarea is simply used as it is.
window.codeEditor = (() => {
  const LIBRARY = document.currentScript.dataset.library;
  const PREFERS_PLAIN = "assize-plain-field";
  const INDENT = "    ";
  const SAMPLED_CHARACTERS = 10000;
  // The editor is in a shadow root, because the pages' policy forbids the style elements that CodeMirror would add to the page.
  // Style sheets do not reach it, so these rules use the variables of editor.css.
  const THEME = {
    "&": { height: "100%", color: "var(--code-ink)" },
    "&.cm-focused": { outline: "none" },
    ".cm-scroller": { fontFamily: "inherit", lineHeight: "1.5", overflow: "auto" },
    ".cm-content": { padding: "0.5rem 0", caretColor: "var(--code-ink)" },
    ".cm-gutters": { border: "none", backgroundColor: "var(--code-gutter)", color: "var(--code-soft)" },
    ".cm-lineNumbers .cm-gutterElement": { minWidth: "2.25em", padding: "0 0.5em" },
    ".cm-activeLineGutter": { backgroundColor: "transparent", color: "var(--code-ink)", fontWeight: "700" },
    ".cm-placeholder": { color: "var(--code-soft)" },
    ".cm-specialChar": { color: "var(--code-number)" },
  };
  const fields = new WeakMap();

  function colours({ HighlightStyle, tags }) {
    return HighlightStyle.define([
      { tag: [tags.keyword, tags.meta, tags.processingInstruction], color: "var(--code-keyword)" },
      { tag: [tags.string, tags.regexp, tags.monospace], color: "var(--code-string)" },
      { tag: [tags.number, tags.bool, tags.null, tags.atom], color: "var(--code-number)" },
      { tag: [tags.typeName, tags.className, tags.function(tags.variableName), tags.link], color: "var(--code-name)" },
      { tag: tags.comment, color: "var(--code-soft)" },
      { tag: [tags.heading, tags.strong], fontWeight: "700" },
      { tag: tags.emphasis, fontStyle: "italic" },
    ]);
  }

  // Python refuses a mix of tabs and spaces, so a pasted program decides which are used.
  function indentOf(state) {
    const hasTabs = /^\t/m.test(state.doc.sliceString(0, SAMPLED_CHARACTERS));
    return hasTabs ? "\t" : INDENT;
  }

  function insertIndent(library, view) {
    const { state } = view;
    const cursor = state.selection.main;
    if (!cursor.empty) return library.indentMore(view);
    let inserted = state.facet(library.indentUnit);
    if (inserted === INDENT) {
      const before = state.sliceDoc(state.doc.lineAt(cursor.head).from, cursor.head);
      inserted = INDENT.slice(library.countColumn(before, INDENT.length) % INDENT.length);
    }
    view.dispatch(state.replaceSelection(inserted), { scrollIntoView: true, userEvent: "input" });
    return true;
  }

  // Chromium would wrap the typed text in an element with the selection's colour, a style that the pages' policy forbids.
  function typeOverSelection(event, view) {
    if (event.inputType !== "insertText" || event.isComposing || !event.data || view.state.selection.main.empty) return false;
    view.dispatch(view.state.replaceSelection(event.data), { scrollIntoView: true, userEvent: "input.type" });
    return true;
  }

  class Field {
    view = null;
    language = "";
    // After Escape, Tab passes through the editor in both directions, until the cursor moves in it again.
    hasLeft = false;

    constructor(textarea) {
      this.textarea = textarea;
      this.label = textarea.labels[0];
    }

    get hasFocus() {
      return [this.textarea, this.host].includes(document.activeElement);
    }

    addTools() {
      this.host = document.createElement("div");
      this.host.className = "editor";
      this.host.dir = "ltr";
      this.host.hidden = true;
      this.host.attachShadow({ mode: "open" });
      this.tools = document.getElementById("editor-tools").content.firstElementChild.cloneNode(true);
      this.hint = this.tools.querySelector("[data-keys]");
      this.textarea.after(this.host, this.tools);
      this.tools.querySelector("[data-use=plain]").addEventListener("click", () => this.choose({ isPlain: true }));
      this.tools.querySelector("[data-use=editor]").addEventListener("click", () => this.choose({ isPlain: false }));
      for (const button of this.tools.querySelectorAll("[data-command]")) {
        // A phone would close its keyboard if the button took the focus.
        button.addEventListener("mousedown", (event) => event.preventDefault());
        button.addEventListener("click", () => this.library[button.dataset.command](this.view));
      }
      this.label?.addEventListener("click", () => this.view?.focus());
    }

    async choose({ isPlain }) {
      if (isPlain) {
        localStorage.setItem(PREFERS_PLAIN, "1");
        this.showPlain();
      } else {
        localStorage.removeItem(PREFERS_PLAIN);
        await this.showEditor();
      }
      this.focus();
    }

    async showEditor() {
      // Before Safari 16.4, CodeMirror needs a style element even in a shadow root. The plain field stays.
      if (!document.adoptedStyleSheets) return;
      this.library ??= await import(LIBRARY).catch(() => null);
      if (!this.library || this.view) return;
      const { textarea, hasFocus } = this;
      this.view = new this.library.EditorView({
        doc: textarea.value,
        selection: hasFocus ? { anchor: textarea.selectionStart, head: textarea.selectionEnd } : undefined,
        extensions: this.extensions(),
        parent: this.host.shadowRoot,
        root: this.host.shadowRoot,
      });
      this.host.style.setProperty("--rows", textarea.rows);
      this.showParts();
      if (hasFocus) this.view.focus();
    }

    showPlain() {
      this.view?.destroy();
      this.view = null;
      this.showParts();
    }

    showParts() {
      const isEditor = Boolean(this.view);
      this.host.hidden = !isEditor;
      this.textarea.hidden = isEditor;
      this.tools.dataset.shown = isEditor ? "editor" : "plain";
      // A label cannot reach into a shadow root, so the editor has its own.
      if (this.label) this.label.htmlFor = isEditor ? "" : this.textarea.id;
    }

    extensions() {
      const { library, textarea } = this;
      const { EditorView } = library;
      this.syntax = new library.Compartment();
      const attributes = {
        "aria-label": this.label?.textContent.trim() ?? textarea.getAttribute("aria-label") ?? "",
        "aria-description": this.hint.textContent.trim(),
        autocapitalize: "off",
        autocorrect: "off",
        spellcheck: "false",
        tabindex: "0",
      };
      return [
        this.syntax.of(this.grammar()),
        library.syntaxHighlighting(colours(library)),
        library.lineNumbers(),
        library.highlightActiveLineGutter(),
        library.highlightSpecialChars(),
        library.history(),
        library.bracketMatching(),
        library.indentOnInput(),
        library.indentUnit.compute(["doc"], indentOf),
        library.placeholder(textarea.placeholder),
        library.keymap.of([...this.keys(), ...library.defaultKeymap, ...library.historyKeymap]),
        EditorView.lineWrapping,
        EditorView.theme(THEME),
        EditorView.contentAttributes.of(attributes),
        EditorView.updateListener.of((update) => this.updated(update)),
        // A dropped file is for the form. CodeMirror would also paste its text.
        EditorView.domEventHandlers({ drop: (event) => event.dataTransfer.files.length > 0, beforeinput: typeOverSelection }),
      ];
    }

    keys() {
      const indent = (view) => !this.hasLeft && insertIndent(this.library, view);
      const outdent = (view) => !this.hasLeft && this.library.indentLess(view);
      const leave = () => {
        this.hasLeft = true;
        this.hint.focus();
        return true;
      };
      return [
        { key: "Tab", run: indent, shift: outdent },
        { key: "Escape", run: leave },
        // The form sends with these keys. CodeMirror would first add a line.
        { key: "Mod-Enter", run: () => true },
      ];
    }

    grammar() {
      const withoutVersion = this.language.replace(/\d+$/, "");
      return this.library.languages[withoutVersion] ?? [];
    }

    updated(update) {
      if (update.selectionSet || update.docChanged) this.hasLeft = false;
      if (update.docChanged) this.store(update.state.doc.toString());
    }

    store(text) {
      this.textarea.value = text;
      this.textarea.dispatchEvent(new Event("input", { bubbles: true }));
    }

    focus() {
      this.hasLeft = false;
      (this.view ?? this.textarea).focus();
    }
  }

  function fieldOf(textarea) {
    if (!fields.has(textarea)) fields.set(textarea, new Field(textarea));
    return fields.get(textarea);
  }

  async function mount(textarea) {
    const field = fieldOf(textarea);
    if (field.tools) return;
    field.addTools();
    field.host.addEventListener("pointerdown", () => (field.hasLeft = false));
    if (!localStorage.getItem(PREFERS_PLAIN)) await field.showEditor();
    field.showParts();
  }

  function setText(textarea, text) {
    const field = fieldOf(textarea);
    if (text === textarea.value) return;
    if (field.view) field.view.dispatch({ changes: { from: 0, to: field.view.state.doc.length, insert: text } });
    else field.store(text);
  }

  function setLanguage(textarea, language) {
    const field = fieldOf(textarea);
    if (language === field.language) return;
    field.language = language;
    // The caller may be a listener of `input`, and CodeMirror takes no change while it reports one.
    queueMicrotask(() => field.view?.dispatch({ effects: field.syntax.reconfigure(field.grammar()) }));
  }

  // Select a line, counted from 1. A number past the end means the last line, as in a compiler's "unexpected end of file".
  function goToLine(textarea, number) {
    const field = fieldOf(textarea);
    const lines = textarea.value.split("\n");
    const index = Math.min(Math.max(number, 1), lines.length) - 1;
    const from = lines.slice(0, index).reduce((sum, line) => sum + line.length + 1, 0);
    const to = from + lines[index].length;
    if (field.view) {
      field.host.scrollIntoView({ block: "nearest" });
      field.view.dispatch({ selection: { anchor: from, head: to }, scrollIntoView: true });
    } else {
      textarea.setSelectionRange(from, to);
      textarea.scrollTop = (textarea.scrollHeight * index) / lines.length - textarea.clientHeight / 2;
    }
    field.focus();
  }

  for (const textarea of document.querySelectorAll("textarea[data-editor]")) {
    setLanguage(textarea, textarea.dataset.editor);
    mount(textarea);
  }
  return { mount, setText, setLanguage, goToLine, focus: (textarea) => fieldOf(textarea).focus() };
})();
