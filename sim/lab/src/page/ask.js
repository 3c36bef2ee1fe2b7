// Asks the lab's server. An error has a message for the user.
async function ask(path, body) {
  const answer = await fetch(path, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) })
    .catch(() => { throw new Error("The lab does not answer. Is `fencepost lab` still running?"); });
  if (!answer.ok) throw new Error(await answer.text());
  return answer;
}
