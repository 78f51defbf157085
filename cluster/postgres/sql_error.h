/*
 * sql_error.h: failures of statements and connections.
 *
 * An SqlError is a model::Error whose kind follows from its SQLSTATE, by one table
 * in sql_error.cpp. A ConnectionLost is one after which the statement may or may
 * not have taken effect; Pool::run tries again.
 */
#pragma once

#include <string>
#include <string_view>

#include "model/error.h"

namespace vecext::postgres {

class SqlError : public model::Error {
public:
	SqlError(const std::string &sqlstate, const std::string &message);
	SqlError(std::string sqlstate, model::ErrorKind kind, const std::string &message);

	bool is_from_raise = false; /* of PL/pgSQL, so a function's author has chosen the SQLSTATE */
};

/* What the server reports; where only its HINT tells the cause, the text says it. */
SqlError sql_error(const std::string &sqlstate, const std::string &message, std::string_view hint);

class ConnectionLost : public model::Error {
public:
	explicit ConnectionLost(const std::string &message) : Error(model::ErrorKind::kUnavailable, message) {}
};

/* The server ends or does not let in: another connection may do. */
bool is_connection_failure(const std::string &sqlstate);

inline constexpr char kUniqueViolation[] = "23505";
inline constexpr char kDeadlockDetected[] = "40P01";
inline constexpr char kLockNotAvailable[] = "55P03";
inline constexpr char kUndefinedTable[] = "42P01";
inline constexpr char kUndefinedColumn[] = "42703";

} /* namespace vecext::postgres */
