"use strict";
// Uploads the chosen files one by one; each is committed before the next begins.
document.getElementById("files").addEventListener("change", async ({ target }) => {
  const say = (text) => (document.getElementById("progress").textContent = text);
  const put = (file, headers) => fetch(location.origin + location.pathname + encodeURIComponent(file.name), { method: "PUT", body: file, headers });
  const files = [...target.files];
  target.value = "";
  for (const [place, file] of files.entries()) {
    say(`Uploading ${file.name} (${place + 1} of ${files.length})…`);
    try {
      let answer = await put(file, { "If-None-Match": "*" });
      if (answer.status === 412) {
        if (!confirm(`${file.name} already exists. Replace it?`)) continue;
        answer = await put(file, {});
      }
      if (!answer.ok) return say(`Upload of ${file.name} did not complete: ${(await answer.text()) || answer.statusText}`);
    } catch {
      return say(`Lost the connection to the relay while uploading ${file.name}. Check that the relay is running and that the file is no larger than 64 MiB.`);
    }
  }
  location.reload();
});
