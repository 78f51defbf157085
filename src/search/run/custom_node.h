/*
 * custom_node.h: what all our plan nodes need: their methods, their state, and structures in the lists of a plan.
 */
#pragma once

#include <cstring>
#include <type_traits>

#include "pg/compat.h"

extern "C" {
#include "catalog/pg_type_d.h"
#include "nodes/extensible.h"
#include "nodes/makefuncs.h"
}

namespace vecext::search {

/* Of a node that shares no state with parallel workers, and cannot go back. */
constexpr CustomExecMethods execution_by(const char *name, auto begin, auto exec, auto end, auto rescan,
										 decltype(CustomExecMethods::ExplainCustomScan) explain = nullptr)
{
	CustomExecMethods methods = {};
	methods.CustomName = name;
	methods.BeginCustomScan = begin;
	methods.ExecCustomScan = exec;
	methods.EndCustomScan = end;
	methods.ReScanCustomScan = rescan;
	methods.ExplainCustomScan = explain;
	return methods;
}

/* For CustomScanMethods. The state begins with a CustomScanState, and is all zeros at first. */
template <class State, const CustomExecMethods &kMethods> Node *create_state(CustomScan * /*plan*/)
{
	auto *state = static_cast<CustomScanState *>(palloc0(sizeof(State)));
	NodeSetTag(state, T_CustomScanState);
	state->methods = &kMethods;
	return reinterpret_cast<Node *>(state);
}

/* For a structure without pointers. A constant keeps all bits on the way to a parallel worker. */
template <class Plain> Const *make_bytes(const Plain &value)
{
	static_assert(std::is_trivially_copyable_v<Plain>);
	auto *bytes = static_cast<bytea *>(palloc(VARHDRSZ + sizeof(Plain)));
	SET_VARSIZE(bytes, VARHDRSZ + sizeof(Plain));
	std::memcpy(VARDATA(bytes), &value, sizeof(Plain));
	return makeConst(BYTEAOID, -1, InvalidOid, -1, PointerGetDatum(bytes), false, false);
}

template <class Plain> Plain bytes_at(const List *list, int i)
{
	Plain value;
	std::memcpy(&value, VARDATA(DatumGetPointer(list_nth_node(Const, list, i)->constvalue)), sizeof(Plain));
	return value;
}

} /* namespace vecext::search */
