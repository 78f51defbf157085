// iframe-worker.js: browsers start no Worker for a page from a file, so the search then runs in a hidden frame.
if (location.protocol === "file:") {
	window.Worker = window.IFrameWorker = class extends EventTarget {
		constructor(url) {
			super();
			const frame = document.body.appendChild(Object.assign(document.createElement("iframe"), { hidden: true }));
			const scope = frame.contentWindow;
			scope.postMessage = (data) => this.dispatchEvent(new MessageEvent("message", { data }));
			this.started = new Promise((resolve) => {
				const script = Object.assign(scope.document.createElement("script"), { src: url, onload: () => resolve(scope) });
				scope.document.head.append(script);
			});
		}

		postMessage(data) {
			this.started.then((scope) => scope.dispatchEvent(new MessageEvent("message", { data })));
		}
	};
}
