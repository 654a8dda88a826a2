// Returns what sticks out of the window sideways, and the texts and controls that cover each other.
globalThis.layoutFlaws = () => {
  const width = document.documentElement.clientWidth;
  const flaws = document.documentElement.scrollWidth > width ? [`the page is ${document.documentElement.scrollWidth} px wide`] : [];
  const isShown = (element) => element.checkVisibility({ visibilityProperty: true }) && !element.closest(".skip, svg, button, select");
  const boxes = [];
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let text = texts.nextNode(); text; text = texts.nextNode()) {
    const name = text.textContent?.trim().slice(0, 30);
    if (!name || !text.parentElement || !isShown(text.parentElement)) continue;
    const range = document.createRange();
    range.selectNode(text);
    for (const box of range.getClientRects()) boxes.push({ node: text, name, box });
  }
  for (const control of document.querySelectorAll("button, input, select")) {
    if (control.checkVisibility()) boxes.push({ node: control, name: control.outerHTML.slice(0, 60), box: control.getBoundingClientRect() });
  }
  boxes.sort((one, other) => one.box.top - other.box.top);
  boxes.forEach(({ node, name, box }, position) => {
    if (box.left < 0 || box.right > width + 1) flaws.push(`${name} sticks out`);
    for (let next = position + 1; next < boxes.length && boxes[next].box.top < box.bottom; next++) {
      const other = boxes[next];
      const across = Math.min(box.right, other.box.right) - Math.max(box.left, other.box.left);
      const down = Math.min(box.bottom, other.box.bottom) - other.box.top;
      if (other.node !== node && across > 1 && down > 4) flaws.push(`${name} covers ${other.name}`);
    }
  });
  return [...new Set(flaws)].slice(0, 8);
};
