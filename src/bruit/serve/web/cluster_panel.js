// One of the two clusters: which strategy it has, what it has sent so far, and what came of it.
import { count, duration, element, ratio } from "./common.js";
import { drawCluster, nodeAt } from "./cluster_view.js";
import { countUpTo } from "./film.js";
import { STRATEGIES } from "./settings.js";

export class ClusterPanel {
  film = null;
  #places = null;

  // `onStrategy` is called when another was chosen, `onNode` with a node that was clicked, or -1, and
  // `onStep` with 1 or -1 for the next or last node, and whether the chosen one stays.
  constructor(section, strategy, { onStrategy, onNode, onStep }) {
    this.strategies = element("select", { ariaLabel: "Strategy" },
      ...Object.entries(STRATEGIES).map(([kind, { name }]) => element("option", { value: kind }, name)));
    this.what = element("p", { className: "what" });
    this.canvas = element("canvas", { tabIndex: 0 });
    this.sent = element("b", {}, "0");
    this.whole = element("p", { className: "whole" });
    section.append(this.strategies, this.what, this.canvas, element("p", { className: "sent" }, this.sent, " messages"), this.whole);
    this.section = section;
    this.strategies.addEventListener("change", () => onStrategy(this.strategy));
    this.canvas.addEventListener("click", (event) => {
      const box = this.canvas.getBoundingClientRect();
      if (this.#places) onNode(nodeAt(this.#places, event.clientX - box.left, event.clientY - box.top));
    });
    this.canvas.addEventListener("keydown", (event) => {
      const direction = { ArrowDown: 1, ArrowUp: -1 }[event.key];
      if (direction === undefined) return;
      event.preventDefault();
      onStep(direction, event.shiftKey);
    });
    this.strategy = strategy;
  }

  get strategy() {
    return this.strategies.value;
  }
  set strategy(kind) {
    this.strategies.value = kind;
  }

  // Where a node is drawn, in pixels from the canvas's corner.
  placeOf(node) {
    return this.#places.at[node];
  }

  take(film, deadline_ms) {
    this.film = film;
    this.kind = this.strategy;
    this.section.style.setProperty("--own", `var(--${this.kind})`);
    this.what.textContent = STRATEGIES[this.kind].what;
    this.canvas.setAttribute("aria-label", `${film.nodes.length} nodes with the strategy ${STRATEGIES[this.kind].name}. The up and down keys select a node, or a second node with Shift. Escape clears the selection.`);
    const { msgs_per_op: cost, propagation_worst_ms: worst, lost, outcome } = film.figures;
    const isLate = worst > deadline_ms;
    const end = worst === undefined ? "no value reached every node" : `last node after ${duration(Math.round(worst))}${isLate ? ", too late" : ""}`;
    const missed = lost > 0 ? `, ${count(lost)} lost` : outcome === "failed" ? ", failed" : "";
    this.whole.textContent = `${ratio(cost)} messages/op, ${end}${missed}`;
    this.whole.classList.toggle("late", isLate || outcome === "failed");
  }

  // `look`: as drawCluster() has it, without film and colour.
  draw(look) {
    if (!this.film) return;
    const colour = getComputedStyle(this.section).getPropertyValue("--own").trim();
    this.#places = drawCluster(this.canvas, { ...look, film: this.film, value: this.film.byText.get(look.text), colour });
    this.sent.textContent = count(countUpTo(this.film.messages.sent, look.time));
  }
}
