import {listCollections} from "./collections.js";
import {action, byId, request, setLogin} from "./common.js";
import "./sql.js";

async function showView() {
  const view = location.hash == "#collections" ? "collections" : "sql";
  for (const main of document.querySelectorAll("main")) main.hidden = main.id != `${view}-view`;
  for (const link of document.querySelectorAll("nav a")) link.ariaCurrent = link.hash == `#${view}`;
  if (view == "sql") byId("statement").focus();
  else await listCollections();
}

byId("login").onsubmit = action(async () => {
  setLogin(byId("user").value, byId("password").value);
  byId("password").value = "";
  const {results} = await request("sql", {sql: "SELECT current_user, current_database()"});
  byId("role").textContent = results[0].rows[0].join(" @ ");
  byId("login").hidden = true;
  document.querySelector("nav").hidden = false;
  window.onhashchange = action(showView);
  await showView();
});
byId("log-out").onclick = () => location.reload();
