// A text to take away from the page, with a button that copies it.
import { element } from "./common.js";

// Appends the box to `place`, and returns its text area.
export function addCopyBox(place, id, title, rows) {
  const text = element("textarea", { id, rows, readOnly: true, spellcheck: false, ariaLabel: title });
  const state = element("span", { className: "faint", role: "status" });
  // Browsers offer the clipboard only to pages on localhost or with HTTPS.
  const copy = async () => {
    text.select();
    try {
      await navigator.clipboard.writeText(text.value);
      state.textContent = "Copied.";
    } catch {
      state.textContent = "The text is selected. Copy it with the keyboard.";
    }
  };
  text.addEventListener("blur", () => { state.textContent = ""; });
  place.append(text, element("div", { className: "controls" },
    element("button", { type: "button", id: `copy_${id}`, onclick: copy }, `Copy the ${title}`), state));
  return text;
}
