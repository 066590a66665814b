// Draws the `mermaid` code blocks of a page. hooks.py adds this script, after Mermaid, to the pages that have any.
mermaid.initialize({
  startOnLoad: false,
  theme: "neutral",
  fontFamily: "sans-serif",
  flowchart: { nodeSpacing: 30, rankSpacing: 25, padding: 8 },
  sequence: { mirrorActors: false },
});
for (const block of document.querySelectorAll("pre.diagram")) {
  const figure = document.createElement("div");
  figure.className = "diagram";
  figure.textContent = block.querySelector("code").textContent;
  block.replaceWith(figure);
}
mermaid.run({ querySelector: "div.diagram" });
