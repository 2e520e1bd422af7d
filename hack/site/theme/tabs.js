// Links the tabs that have the same label, so that a reader chooses a provider once. The browser remembers the choice.
// Debian's version of the theme doesn't have this feature (content.tabs.link).
document.addEventListener("DOMContentLoaded", () => {
  const key = "rook-clusterset.tabs";
  const labels = [...document.querySelectorAll(".tabbed-labels > label")];

  // Returns the labels that the reader has chosen, the latest last. A browser may deny access to its storage.
  function chosen() {
    try {
      return JSON.parse(localStorage.getItem(key)) ?? [];
    } catch {
      return [];
    }
  }

  function remember(title) {
    try {
      localStorage.setItem(key, JSON.stringify([...chosen().filter((other) => other !== title), title]));
    } catch {
      // The choice then only holds for this page.
    }
  }

  function select(title) {
    for (const label of labels) {
      if (label.textContent === title && !label.control.checked) {
        label.control.checked = true;
        // The theme moves its underline on this event.
        label.control.dispatchEvent(new Event("change"));
      }
    }
  }

  chosen().forEach(select);
  for (const label of labels) {
    // Unlike "change", this event only comes from the reader.
    label.control.addEventListener("input", () => {
      const top = label.getBoundingClientRect().top;
      select(label.textContent);
      remember(label.textContent);
      // Tabs further up have changed their height, which would move the text that the reader is looking at.
      window.scrollBy(0, label.getBoundingClientRect().top - top);
    });
  }
});
