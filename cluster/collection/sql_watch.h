/*
 * sql_watch.h: follows what applications do with SQL on a single node, once a second.
 *
 * They attach and detach tables, migrate attached ones, and write collections through their views. Event triggers
 * would need a superuser, and notifications do not pass a pooler.
 */
#pragma once

#include "base/scheduling/periodic_task.h"
#include "postgres/pool.h"

namespace vecext::collection {

class TableOfContent;

class SqlWatch {
public:
	SqlWatch(TableOfContent &toc, const std::string &node_id);
	~SqlWatch() { pool_.end_calls(); }

private:
	void step();
	postgres::Result ask(const char *sql);
	void follow_attachments();
	void fold_writes();

	TableOfContent &toc_;
	postgres::Pool pool_; /* its own, so that it neither waits for requests nor counts as one */
	scheduling::PeriodicTask task_;
};

} /* namespace vecext::collection */
