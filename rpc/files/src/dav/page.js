"use strict";
// Uploads the chosen files one by one; each is committed before the next begins.
document.getElementById("files").addEventListener("change", async ({ target }) => {
  const say = (text) => (document.getElementById("progress").textContent = text);
  const put = (file, headers) => fetch(location.origin + location.pathname + encodeURIComponent(file.name), { method: "PUT", body: file, headers });
  const files = [...target.files];
  target.value = "";
  for (const [place, file] of files.entries()) {
    say(`Storing ${file.name}, ${place + 1} of ${files.length} …`);
    try {
      let answer = await put(file, { "If-None-Match": "*" });
      if (answer.status === 412) {
        if (!confirm(`Replace ${file.name}?`)) continue;
        answer = await put(file, {});
      }
      if (!answer.ok) return say(`${file.name}: ${(await answer.text()) || answer.statusText}`);
    } catch {
      return say(`${file.name}: the relay has broken off. A file has at most 64 MiB.`);
    }
  }
  location.reload();
});
