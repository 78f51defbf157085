// download.tsx: saves a snapshot as a file.
import { useEffect, useState } from "preact/hooks";
import { apiRoot, transfer } from "../../api";
import { useAction } from "../../hooks";
import { closeDialog, Dialog, open } from "../../parts/dialog";
import { Notice } from "../../parts/layout";
import { apiKey } from "../../state";
import { TransferMeter } from "./upload";

type Props = { path: string; name: string; size: number };

const save = (href: string, download: string) => Object.assign(document.createElement("a"), { href, download }).click();

function DownloadDialog({ path, name, size }: Props) {
	const [done, setDone] = useState(0),
		action = useAction();
	useEffect(() => {
		action.run(async (signal) => {
			const url = URL.createObjectURL(await transfer(path, null, setDone, signal));
			save(url, name);
			setTimeout(() => URL.revokeObjectURL(url), 60_000);
			closeDialog();
		});
	}, []);
	return (
		<Dialog title="Downloading" onClose={closeDialog}>
			<div class="body">
				{action.error ? (
					<Notice>{action.error}</Notice>
				) : (
					<TransferMeter done={done} total={size} after="Saving the file." />
				)}
			</div>
		</Dialog>
	);
}

/** A link cannot carry a key, so with one the page fetches the file itself. */
export const download = (file: Props) =>
	apiKey.value ? open(<DownloadDialog {...file} />) : save(apiRoot + file.path, file.name);
