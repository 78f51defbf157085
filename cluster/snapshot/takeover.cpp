/*
 * takeover.cpp: see takeover.h.
 */
#include "snapshot/takeover.h"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>

#include "base/process/child.h"
#include "collection/table_of_content.h"
#include "postgres/sql_text.h"
#include "snapshot/qdrant/storage.h"
#include "snapshot/recovery.h"

namespace vecext::snapshot {

namespace {

constexpr char kOtherWays[] =
	"To copy the data instead, run Qdrant on these files, start vecextd on another storage, and use vecext-migrate. "
	"To start without importing, set VECEXT__STORAGE__QDRANT_FILES=ignore";

/* A row in the catalog's settings. It holds the stamp that Qdrant's files had at this stage. */
class ImportStage {
public:
	ImportStage(const Context &context, const char *name) : pool_(*context.pool), name_(name) {}

	std::optional<std::string> stamp() const
	{
		const postgres::Result rows =
			run(fmt::format("SELECT value ->> 0 FROM qdrant_storage.settings WHERE name = '{}'", name_));
		return rows.rows() == 0 ? std::nullopt : std::optional(rows.text(0, 0));
	}

	void record(const std::string &stamp) const
	{
		run(fmt::format("INSERT INTO qdrant_storage.settings VALUES ('{}', to_jsonb({}::text)) ON CONFLICT DO NOTHING",
						name_, postgres::quote_literal(stamp)));
	}

	void forget() const { run(fmt::format("DELETE FROM qdrant_storage.settings WHERE name = '{}'", name_)); }

private:
	postgres::Result run(const std::string &sql) const
	{
		return pool_.run(model::kNoDeadline, [&](postgres::Connection &connection) { return connection.command(sql); });
	}

	postgres::Pool &pool_;
	const char *name_;
};

std::runtime_error import_failure(const std::string &storage, const std::string &reason)
{
	std::string step;
	if (reason.find(strerror(EACCES)) != std::string::npos)
		step = fmt::format("Run this as root: chown -R {}:{} {}\n", geteuid(), getegid(),
						   process::shell_word(std::filesystem::canonical(storage)));
	else if (reason.find("is damaged") != std::string::npos)
		step = "If Qdrant was killed, start and stop it once, so that it repairs its files. ";
	return std::runtime_error(fmt::format("Qdrant's files in {} cannot be imported, and are unchanged. {}. {}{}",
										  storage, reason, step, kOtherWays));
}

void import_files(const Context &context, const ImportStage &begun, const std::string &stamp)
{
	qdrant::Storage storage = qdrant::open_storage(context.storage_path);
	spdlog::info("importing {} collections and {} aliases from Qdrant's files in {}", storage.collections.size(),
				 storage.aliases.size(), context.storage_path);
	if (begun.stamp() == stamp) /* otherwise Qdrant has run since the first attempt */
		std::erase_if(storage.collections, [&](const auto &one) { return context.toc->exists(one.first); });
	begun.record(stamp);
	Task task(TaskKind::kRecovery, "");
	task.begin();
	recover_qdrant_storage(context, storage, task);
	if (qdrant::storage_stamp(context.storage_path) != stamp)
		throw std::runtime_error("Another program wrote to them during the import. Stop it first");
}

void log_unused_files(const std::string &storage, const std::optional<std::string> &imported, const std::string &stamp)
{
	if (imported == stamp)
		spdlog::info("Qdrant's files in {} were imported. You need collections/, aliases/ and raft_state.json only to "
					 "go back to Qdrant",
					 storage);
	else
		spdlog::warn("Qdrant's files in {} are not used: {}. To import them, move them to an empty storage", storage,
					 imported ? "they have changed since their import" : "vecextd already has its own data");
}

} /* namespace */

void take_over_qdrant_files(const Context &context)
{
	const std::string &storage = context.storage_path;
	const ImportStage begun(context, "qdrant_import_begun"), done(context, "qdrant_import_done");
	if (context.settings.imports_qdrant_files && qdrant::storage_has_data(storage)) {
		const std::string stamp = qdrant::storage_stamp(storage);
		if (!context.cluster && !done.stamp() && (begun.stamp() || context.toc->names().empty())) {
			try {
				import_files(context, begun, stamp);
			} catch (const std::exception &error) {
				throw import_failure(storage, error.what());
			}
			done.record(stamp);
		}
		log_unused_files(storage, done.stamp(), stamp);
	}
	/* Clients may write from now on, so no later start may resume an import. A peer never imports. */
	if (!context.cluster && begun.stamp())
		begun.forget();
}

bool must_import_before_founding(const config::Settings &settings)
{
	const config::ClusterSettings &cluster = settings.cluster;
	if (!settings.snapshots.imports_qdrant_files || !qdrant::storage_has_data(settings.storage.storage_path))
		return false;
	if (!cluster.bootstrap.empty() && cluster.bootstrap != cluster.uri)
		throw import_failure(settings.storage.storage_path, "A peer that joins a cluster cannot bring collections");
	return true;
}

} /* namespace vecext::snapshot */
