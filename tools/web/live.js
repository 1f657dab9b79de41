"use strict";
// Keeps the live page current. It inserts nothing but markup that the server has rendered.

const notice = document.getElementById("offline");
const parts = () => [...document.querySelectorAll(".part")];
let heardAt = new Date(), timer, busy = false;

// Changes a node to equal another, and keeps what is open, focused or selected.
function patch(node, fresh) {
	if (node.isEqualNode(fresh)) return;
	if (node.nodeType !== Node.ELEMENT_NODE) {
		node.nodeValue = fresh.nodeValue;
		return;
	}
	for (const name of new Set([...node.getAttributeNames(), ...fresh.getAttributeNames()])) {
		const value = fresh.getAttribute(name);
		if (name === "open" || value === node.getAttribute(name)) continue;
		if (value === null) node.removeAttribute(name);
		else node.setAttribute(name, value);
	}
	const byID = new Map([...node.children].filter(child => child.id).map(child => [child.id, child]));
	let next = node.firstChild;
	for (const child of [...fresh.childNodes]) {
		const twin = child.id ? byID.get(child.id) : next && !next.id && next.nodeName === child.nodeName ? next : null;
		if (twin && twin === next) next = next.nextSibling;
		else node.insertBefore(twin ?? child, next);
		if (twin) patch(twin, child);
	}
	while (next && next.nextSibling) next.nextSibling.remove();
	next?.remove();
}

// Makes a change, and scrolls so that most of what the reader sees stays in place.
function inPlace(change) {
	const visible = [...document.querySelectorAll(".part [id]")]
		.map(element => ({element, box: element.getBoundingClientRect()}))
		.filter(({box}) => scrollY > 0 && box.bottom > 0 && box.top < innerHeight);
	const focused = document.activeElement, top = scrollY;
	const selected = [...document.querySelectorAll(".panel")].find(panel => panel.offsetHeight);
	change();
	if (selected?.isConnected) selected.togglePopover(true); // moving a popover closes it
	focused?.focus({preventScroll: true});
	const shifts = visible.filter(({element}) => element.isConnected)
		.map(({element, box}) => element.getBoundingClientRect().top + scrollY - box.top - top)
		.sort((a, b) => a - b);
	if (shifts.length > 0) scrollTo(scrollX, top + shifts[shifts.length >> 1]);
}

// A reverse proxy's own error pages are HTML.
async function refusalOf(response) {
	const reason = response.headers.get("Content-Type")?.startsWith("text/plain") ? (await response.text()).trim().slice(0, 200) : "";
	return "The server answers with status " + response.status + (reason && ": " + reason) + ".";
}

async function fetchParts() {
	// The page's own address may hold a password, which fetch refuses.
	const url = new URL("update" + location.search, location.origin + location.pathname);
	for (const part of parts()) url.searchParams.set(part.id, part.dataset.version);
	const response = await fetch(url, {redirect: "error", signal: AbortSignal.timeout(15000)});
	if (response.status === 205) location.reload();
	if (response.status === 401) throw new RangeError("The server no longer accepts your token. Reload to enter another.");
	if (!response.ok) throw new RangeError(await refusalOf(response));
	const fresh = new DOMParser().parseFromString(await response.text(), "text/html");
	inPlace(() => {
		for (const part of fresh.querySelectorAll(".part")) patch(document.getElementById(part.id), part);
	});
}

function showStatus(problem) {
	const time = heardAt.toLocaleString("en-GB", {weekday: "short", hour: "2-digit", minute: "2-digit"});
	const text = problem && problem + " This page is from " + time + ", and may be out of date.";
	if (notice.textContent !== text) notice.textContent = text;
	document.body.style.setProperty("--notice", (text ? notice.offsetHeight + 8 : 0) + "px"); // a panel leaves it room
	document.body.classList.toggle("offline", problem !== "");
	document.title = (problem || document.querySelector("h1").textContent) + " " + document.body.dataset.profile;
}

function schedule() {
	timer = setTimeout(update, document.querySelector(".scanning") ? 2000 : 10000);
}

async function update() {
	if (busy) return;
	busy = true;
	clearTimeout(timer);
	try {
		await fetchParts();
		heardAt = new Date();
		showStatus("");
	} catch (error) {
		showStatus(error instanceof RangeError ? error.message : "The server cannot be reached.");
	}
	busy = false;
	schedule();
}

document.addEventListener("visibilitychange", () => document.hidden || update());
addEventListener("online", update);
showStatus("");
schedule();
